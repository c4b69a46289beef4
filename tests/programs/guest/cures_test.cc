// Each source of nondeterminism has a test that fails without its cure.
#include <cstdlib>
#include <set>

#include "tests/programs/guest/bench.h"

namespace seedbed::guest {
namespace {

class Cures : public Supervised {
 protected:
  // The script prints another text in each run on the host. Under the supervisor it repeats.
  void expect_cured(const std::string& script) {
    EXPECT_NE(python_on_host(script), python_on_host(script)) << script;
    const std::string first = python(script);
    EXPECT_EQ(first.find("Traceback"), std::string::npos) << first;
    EXPECT_EQ(first, python(script)) << script;
  }
  void expect_seeded(const std::string& script) {
    expect_cured(script);
    EXPECT_NE(python(script, 1), python(script, 2)) << script;
  }
};

// Makes a Python function of machine code that returns a 64-bit number.
constexpr const char* kMachineCode = R"(import mmap
def machine(code):
  page = mmap.mmap(-1, 4096, prot=7)
  page.write(bytes.fromhex(code))
  keep.append(page)
  return ctypes.CFUNCTYPE(ctypes.c_uint64)(ctypes.addressof(ctypes.c_char.from_buffer(page)))
keep = []
)";

TEST_F(Cures, EntropyComesFromTheSeed) {
  expect_seeded("print(os.urandom(16))");
  expect_seeded("print(open('/dev/urandom', 'rb').read(16), open('/dev/random', 'rb').read(1))");
  expect_seeded("print(open('/proc/sys/kernel/random/uuid').read())");
}

TEST_F(Cures, TheKernelsStartupBytesComeFromTheSeed) {
  expect_seeded(
      "libc.getauxval.restype = ctypes.c_void_p\n"
      "print(ctypes.string_at(libc.getauxval(25), 16))");
}

TEST_F(Cures, AddressesOfMappingsHeapAndStackComeFromTheSeed) {
  expect_seeded("print(id(object()))");
  expect_seeded("libc.sbrk.restype = ctypes.c_void_p; print(libc.sbrk(0))");
  expect_seeded("print(ctypes.c_void_p.in_dll(libc, '__libc_stack_end'))");
}

TEST_F(Cures, TheStackDoesNotMoveWithTheEnvironmentAndTheSessionIsLeftOut) {
  const std::string script =
      "print(ctypes.c_void_p.in_dll(libc, '__libc_stack_end'), 'SSH_TTY' in os.environ)";
  setenv("GUEST_TEST", "short", 1);
  const std::string before = python(script);
  setenv("GUEST_TEST", "a value that is longer by more than the alignment", 1);
  setenv("SSH_TTY", "7", 1);
  EXPECT_EQ(python(script), before);
  EXPECT_EQ(python("print(os.environ['GUEST_TEST'][:7])"), "a value\n");
}

TEST_F(Cures, ClocksAreVirtualInTheVdsoAndInTheSystemCalls) {
  expect_cured("print(time.time_ns(), time.monotonic_ns(), time.process_time_ns(), os.times())");
  expect_cured("t = (ctypes.c_long * 2)(); libc.syscall(228, 0, t); print(list(t))");
  expect_cured("t = (ctypes.c_long * 2)(); libc.gettimeofday(t, None); print(list(t))");
  EXPECT_EQ(python("time.sleep(60); print(libc.time(None), time.strftime('%F %T'))"),
            "1704067260 2024-01-01 00:01:00\n");
}

TEST_F(Cures, TheTimeStampCounterIsVirtual) {
  expect_cured(std::string(kMachineCode) + "print(machine('0f31c3')(), machine('0f01f9c3')())");
}

TEST_F(Cures, CpuidShowsNeitherTheCoreNorRdrand) {
  if (shell.run("grep -q cpuid_fault /proc/cpuinfo").code != 0)
    GTEST_SKIP() << "this processor cannot trap cpuid";
  // push rbx; mov eax, 1; cpuid; mov eax, ebx (or ecx); pop rbx; ret
  EXPECT_EQ(python(std::string(kMachineCode) + "print(machine('53b8010000000fa289d85bc3')() >> 24,"
                                               "machine('53b8010000000fa289c85bc3')() >> 30 & 1)"),
            "0 0\n");
}

TEST_F(Cures, IdsOfProcessesAndThreadsAreVirtual) {
  EXPECT_EQ(python(R"(
print(os.getpid(), os.getppid(), os.readlink('/proc/self'))
t = threading.Thread(target=lambda: print(threading.get_native_id())); t.start(); t.join()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
if os.fork() == 0: print(os.getpid()); os._exit(0)
print(signal.sigwaitinfo([signal.SIGCHLD]).si_pid, os.wait())
# The C library keeps the id that clone has stored, and sends signals to it.
t = threading.Thread(target=time.sleep, args=(1,))
t.start()
signal.pthread_kill(t.ident, signal.SIGURG))"),
            "100 1 100\n101\n102\n102 (102, 0)\n");
}

TEST_F(Cures, TheMachineAndTheUserAreTheSameEverywhere) {
  EXPECT_EQ(python("print(os.getuid(), os.uname()[1:3], os.cpu_count(), os.sched_getaffinity(0),"
                   "libc.sched_getcpu(), os.sysconf('SC_PHYS_PAGES'), os.stat('.').st_uid)"),
            "65534 ('localhost', '6.1.0') 4 {0, 1, 2, 3} 0 393216 65534\n");
  expect_cured("print(open('/proc/self/stat').read(), open('/proc/self/maps').read())");
  EXPECT_EQ(python("print(fails(open, '/proc/interrupts'), fails(open, '/proc/2/stat'))"),
            "ENOENT ENOENT\n");
}

TEST_F(Cures, MetadataOfFilesDoesNotDependOnTheHost) {
  const std::string script = "open('new', 'w').write('x'); print(os.stat('new'), os.stat('.'))";
  const std::string first = python(script);
  shell.run("touch -d 2001-02-03 .");
  files = std::make_shared<FileTree>();
  EXPECT_EQ(python(script), first);
  EXPECT_TRUE(contains(first, "st_size=1, st_atime=1704067200"));
}

TEST_F(Cures, DirectoriesAreListedInTheOrderOfNames) {
  shell.run("mkdir d && cd d && touch q c x a m z e");
  EXPECT_EQ(python("open('d/k', 'w'); print(*os.listdir('d'))"), "a c e k m q x z\n");
}

TEST_F(Cures, PagesAreNeverFreedLazily) {
  EXPECT_EQ(python("import mmap; m = mmap.mmap(-1, 4096, flags=mmap.MAP_PRIVATE)\n"
                   "print(fails(m.madvise, mmap.MADV_FREE), fails(m.madvise, mmap.MADV_DONTNEED))"),
            "EINVAL None\n");
}

TEST_F(Cures, TheSeedChoosesTheOrderOfThreads) {
  const std::string script = R"(
def work(name):
  for _ in range(5): os.write(1, name)
for name in b'a', b'b', b'c': threading.Thread(target=work, args=(name,)).start())";
  std::set<std::string> orders;
  for (uint64_t seed = 1; seed <= 6; ++seed) {
    const std::string order = python(script, seed);
    EXPECT_EQ(order, python(script, seed));
    orders.insert(order);
  }
  EXPECT_GT(orders.size(), 2U);
}

TEST_F(Cures, ASignalArrivesAtTheSameCallInEveryRun) {
  expect_cured(R"(
signal.signal(signal.SIGALRM, lambda *_: (print(count), os._exit(0)))
count = 0
signal.setitimer(signal.ITIMER_REAL, 0.02)
while True: count += 1; time.monotonic())");
}

TEST_F(Cures, ALoopWithoutCallsIsParkedAtTheSamePlaceInEveryRun) {
  compile("spin", R"(#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
volatile int flag;
extern "C" __attribute__((noinline)) int wait_for_flag() {
  int phase = 0;
  while (!flag) phase = (phase + 1) % 7;
  return phase;
}
int main() {
  pthread_t thread;
  pthread_create(&thread, 0, [](void*) -> void* { for (;;) { sleep(1); flag = 1; } }, 0);
  for (int i = 0; i < 4; ++i) { printf("%d", wait_for_flag()); flag = 0; }
})");
  const std::string first = output_of("./spin");
  EXPECT_EQ(first.size(), 4U) << first;
  ASSERT_EQ(reports.size(), 1U);
  EXPECT_TRUE(contains(reports[0], "thread 100 (spin) at wait_for_flag (spin+0x"));
  for (int i = 0; i < 3; ++i) EXPECT_EQ(output_of("./spin"), first);
}

}  // namespace
}  // namespace seedbed::guest
