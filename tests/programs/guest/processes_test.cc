// Processes, signals, users and /proc behave as in Linux.
#include "tests/programs/guest/bench.h"

namespace seedbed::guest {
namespace {

class Processes : public Supervised {
 protected:
  // The supervised run comes first, because it leaves the folder as it is.
  void expect_as_on_host(const std::string& script) {
    const std::string supervised = python(script);
    EXPECT_EQ(supervised.find("Traceback"), std::string::npos) << supervised;
    EXPECT_EQ(supervised, python_on_host(script));
    EXPECT_EQ(reports, std::vector<std::string>());
  }

  std::string output_as_root(const std::string& command) {
    SeededPort port(1);
    Guest guest({.command = {command, shell.path("")},
                 .files = files,
                 .credentials = {.user = {0, 0, 0}, .group = {0, 0, 0}}},
                port);
    try {
      while (const std::optional<Duration> wake_up = guest.run(port)) port.now = *wake_up;
    } catch (const ChildFailure& failure) {
      EXPECT_STREQ(failure.what(), "exited with status 0");
    }
    reports = port.reports;
    return std::string(guest.unread_output()) + guest.take_errors();
  }
};

TEST_F(Processes, UnblockingRunsAllHandlersInTheKernelsOrder) {
  compile("unblock", R"(#include <signal.h>
#include <stdio.h>
#include <unistd.h>
int main() {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, 0);
  const int numbers[] = {SIGUSR2, 40, SIGHUP, 40, SIGUSR1, SIGUSR1, SIGTERM};
  for (int masks = 0; masks < 2; ++masks) {
    struct sigaction action = {};
    action.sa_handler = [](int number) { printf("%d ", number); };
    if (masks) action.sa_mask = all;
    for (int number : numbers) { sigaction(number, &action, 0); kill(getpid(), number); }
    signal(SIGTERM, SIG_IGN);
    signal(SIGTERM, SIG_DFL);
    sigprocmask(SIG_UNBLOCK, &all, 0);
    sigprocmask(SIG_BLOCK, &all, 0);
    puts("blocked");
  }
})");
  EXPECT_EQ(output_of("./unblock"), shell.run("./unblock").out);
}

TEST_F(Processes, ARobustMutexOutlivesItsOwner) {
  expect_as_on_host(R"(import mmap
memory, kind = mmap.mmap(-1, 4096), ctypes.create_string_buffer(8)
mutex = ctypes.byref(ctypes.c_char.from_buffer(memory))
libc.pthread_mutexattr_setpshared(kind, 1); libc.pthread_mutexattr_setrobust(kind, 1)
libc.pthread_mutex_init(mutex, kind)
r, w = os.pipe()
def hold(): libc.pthread_mutex_lock(mutex); os.write(w, b'x'); time.sleep(0.01)
def inherit():
  os.read(r, 1); print(libc.pthread_mutex_lock(mutex))
  libc.pthread_mutex_consistent(mutex); libc.pthread_mutex_unlock(mutex)
for end in lambda: os._exit(0), lambda: signal.raise_signal(9), lambda: os.execlp('true', 'true'):
  if os.fork() == 0: hold(); end()
  inherit()
threading.Thread(target=hold).start(); inherit())");
}

TEST_F(Processes, AnOrphanGetsItsSignalAndGoesToASubreaper) {
  expect_as_on_host(R"(
libc.prctl(36, 1); r, w = os.pipe()
if os.fork() == 0:
  if os.fork() == 0: libc.prctl(1, signal.SIGKILL); os.write(w, b'x'); time.sleep(60)
  os.read(r, 1); os._exit(3)
print(sorted(os.wait()[1] for _ in range(2)), fails(os.wait)))");
}

TEST_F(Processes, PrivateScriptsAndInterpretersKeepTheirNames) {
  expect_as_on_host(R"(import shutil, subprocess
def script(name, text):
  with open(name, 'w') as file: file.write(text)
  os.chmod(name, 0o755)
shutil.copy('/bin/sh', 'shell')
script('inner', '#! ./shell  -e \necho $0 $1 $2 $#; grep -c seedbed-node- /proc/$$/maps')
script('outer', '#!./inner a b\n'); script('loop', '#!./loop'); script('lost', '#!/none')
script('plain', 'echo'); script('name', '#!/bin/sh\ncat /proc/$$/comm')
for name in 'inner', 'outer', 'loop', 'lost', 'plain', 'name':
  print(fails(subprocess.run, ['./' + name, 'x']))
subprocess.run(['./inner'] + ['y'] * 2000)
file = os.open('inner', os.O_RDONLY); print(fails(os.execve, file, ['z'], {}))
os.execve(os.open('shell', os.O_RDONLY), ['z', '-c', 'echo $0'], {}))");
}

TEST_F(Processes, LimitsAreEnforcedAndInherited) {
  expect_as_on_host(R"(from resource import *
setrlimit(RLIMIT_NOFILE, (20, 30)); os.system('ulimit -n; grep files /proc/self/limits')
child = os.fork() or signal.pause()
print(prlimit(child, RLIMIT_NOFILE, (5, 6)), prlimit(child, RLIMIT_NOFILE)); os.kill(child, 9)
print(fails(lambda: [os.dup(1) for _ in range(30)])))");
  EXPECT_EQ(output_of("sh -c 'ulimit -n 65536; ulimit -n 50; ulimit -n 51 2>&-; ulimit -n'"),
            "50\n");
}

TEST_F(Processes, AChildStopsContinuesAndEndsThroughAPidfd) {
  expect_as_on_host(R"(
child = os.fork()
if child == 0:
  os.setpgid(0, 0); signal.raise_signal(signal.SIGSTOP)
  while True: time.sleep(0.001)
fd = os.pidfd_open(child)
print(os.waitpid(child, os.WUNTRACED)[1], open(f'/proc/{child}/stat').read().split()[2])
signal.pidfd_send_signal(fd, signal.SIGCONT); print(os.waitpid(child, os.WCONTINUED)[1])
os.kill(child, signal.SIGSTOP); print(os.waitid(os.P_PIDFD, fd, os.WSTOPPED)[2:])
os.kill(child, signal.SIGTERM); print(select.select([fd], [], [], 0.02))
os.kill(child, signal.SIGCONT); print(select.select([fd], [], []))
print(os.waitid(os.P_PIDFD, fd, os.WEXITED)[2:], fails(signal.pidfd_send_signal, fd, 0))
fd = ctypes.c_int()
libc.syscall(56, 0x1000 | signal.SIGCHLD, None, ctypes.byref(fd), None, None) or os._exit(7)
print(os.waitid(os.P_PIDFD, fd.value, os.WEXITED)[2:]))");
}

TEST_F(Processes, QueuedSignalsReachASignalfdAndAFutexOperationChangesItsWord) {
  expect_as_on_host(R"(
signal.pthread_sigmask(signal.SIG_BLOCK, [40])
fd = libc.syscall(282, -1, ctypes.byref(ctypes.c_long(1 << 39)), 8)
for value in 5, 6: libc.pthread_sigqueue(ctypes.c_ulong(threading.get_ident()), 40, value)
print(list(os.read(fd, 999)[44::128]))
word = (ctypes.c_int * 1)(7)
print(libc.syscall(202, word, 5, 1, 1, word, 0x10ffe000), word[0]))");
}

TEST_F(Processes, SchedulingSettingsAreStoredAndInherited) {
  expect_as_on_host(R"(
os.setpriority(os.PRIO_PROCESS, 0, 30); os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
os.sched_setaffinity(0, [max(os.sched_getaffinity(0))]); os.system('nice')
print(os.sched_getscheduler(0), len(os.sched_getaffinity(0)), fails(os.sched_setaffinity, 0, []),
      fails(os.sched_setparam, 0, os.sched_param(5)), os.sched_get_priority_max(os.SCHED_RR)))");
}

TEST_F(Processes, RootGivesUpItsPrivilegesForGood) {
  EXPECT_EQ(output_as_root(python_command(R"(
os.seteuid(5); print(os.getresuid(), fails(os.setgid, 5)); os.seteuid(0)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
if os.fork() == 0:
  threading.Thread(target=time.sleep, args=(9,)).start()
  os.setgroups([9, 8]); os.setregid(7, 7); os.setuid(6)
  print(os.getresuid(), os.getresgid(), os.getgroups(), libc.setfsuid(0))
  print(fails(os.setuid, 0), fails(os.kill, os.getppid(), 0), fails(os.chroot, '.')); os._exit(0)
print(signal.sigwaitinfo([signal.SIGCHLD]).si_uid, libc.getauxval(11), fails(os.chroot, '.')))")),
            "(0, 5, 0) EPERM\n(6, 6, 6) (7, 7, 7) [8, 9] 6\nEPERM EPERM EPERM\n6 0 EPERM\n");
  EXPECT_EQ(reports, std::vector<std::string>{"chroot"});
}

TEST_F(Processes, SetprivKeepsAnAmbientCapability) {
  if (shell.run("setpriv --version").code != 0) GTEST_SKIP() << "there is no setpriv";
  EXPECT_EQ(output_as_root("setpriv --reuid 5 --regid 6 --clear-groups --inh-caps +kill "
                           "--ambient-caps +kill grep -E '^(Uid|CapEff)' /proc/self/status"),
            "Uid:\t5\t5\t5\t5\nCapEff:\t0000000000000020\n");
  EXPECT_EQ(reports, std::vector<std::string>());
}

TEST_F(Processes, ProcShowsThreadsAndZombies) {
  expect_as_on_host(R"(
def put(path, text): return fails(os.write, os.open(path, os.O_WRONLY | os.O_TRUNC), text)
child = os.fork() or os._exit(0); os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
fields = open(f'/proc/{child}/stat').read().split()
print(fields[1:3], len(fields), open(f'/proc/{child}/cmdline').read())
os.wait(); print(os.path.exists(f'/proc/{child}'), os.path.exists(f'/proc/{os.getppid()}'))
t = threading.Thread(target=time.sleep, args=(60,), daemon=True); t.start()
task = f'/proc/self/task/{t.native_id}'; put(task + '/comm', b'worker')
print(len(os.listdir('/proc/self/task')), open(task + '/status').readline())
score = '/proc/thread-self/oom_score_adj'
print(put(score, b'1000\n'), put(score, b'1001'), open(score).read()))");
}

TEST_F(Processes, ToolsSeeTheNodesProcessesMemoryAndMounts) {
  if (shell.run("pgrep -V").code != 0) GTEST_SKIP() << "there is no procps";
  shell.write("tools", R"(echo; sleep 9 & sleep 1
echo $(ps -e -o pid=,ppid=,s=,comm=); pgrep -f 'sleep 9'; ps aux >/dev/null
set -- $(free -m | grep Mem); echo $2; df --output=target | tail -n +2)");
  EXPECT_EQ(output_of("sh tools"),
            "\n1 0 S init 100 1 S sh 101 100 S sleep 103 100 R ps\n101\n1536\n/\n");
  EXPECT_EQ(reports, std::vector<std::string>());
}

TEST_F(Processes, UnknownFilesOfProcAreReportedUnlessTheyAreOptional) {
  python(
      "for name in 'self/syscall', 'self/cgroup', '7/stat', 'kcore':\n"
      "  fails(open, '/proc/' + name)");
  EXPECT_EQ(reports,
            (std::vector<std::string>{"openat(/proc/PID/syscall)", "openat(/proc/kcore)"}));
}

TEST_F(Processes, ADaemonGetsReadyWhileTheNextProgramLoads) {
  compile("daemon", R"(#include <fcntl.h>
#include <unistd.h>
int main() {
  if (fork() || fork()) return 0;
  for (int i = 0; i < 5000; ++i) close(i);
  return creat("ready", 0600);
})");
  for (uint64_t seed = 1; seed <= 3; ++seed)
    EXPECT_EQ(output_of("sh -c 'echo; ./daemon; rm ready'", seed), "\n");
}

}  // namespace

}  // namespace seedbed::guest
