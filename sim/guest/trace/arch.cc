#include "sim/guest/trace/arch.h"

#include <elf.h>
#include <linux/audit.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/guest/trace/vdso.h"

#if defined(__x86_64__)

#include <cpuid.h>

// The offsets 0, 8 and 16 from %r8 are the fields of ClockPage. The masks are sets of clock ids:
// 0xf3 has those that need no system call, and 0x21 those that show the time of day.
asm(R"(
  .pushsection .rodata
  .macro seedbed_read_clock slow
    movabs $0x600000001000, %r8
    decq 16(%r8)
    js \slow
    addq $200, (%r8)
    mov (%r8), %rax
  .endm
  .macro seedbed_split_seconds
    xor %edx, %edx
    mov $1000000000, %ecx
    div %rcx
  .endm
seedbed_vdso_clock_gettime:
  cmp $7, %edi
  ja 2f
  mov $0xf3, %eax
  bt %edi, %eax
  jnc 2f
  seedbed_read_clock 2f
  mov $0x21, %ecx
  bt %edi, %ecx
  jnc 1f
  add 8(%r8), %rax
1:seedbed_split_seconds
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
2:mov $228, %eax
  syscall
  ret
seedbed_vdso_gettimeofday:
  test %rdi, %rdi
  jz 3f
  test %rsi, %rsi
  jnz 3f
  seedbed_read_clock 3f
  add 8(%r8), %rax
  seedbed_split_seconds
  mov %rax, (%rdi)
  mov %edx, %eax
  xor %edx, %edx
  mov $1000, %ecx
  div %ecx
  mov %rax, 8(%rdi)
  xor %eax, %eax
  ret
3:mov $96, %eax
  syscall
  ret
seedbed_vdso_time:
  seedbed_read_clock 5f
  add 8(%r8), %rax
  seedbed_split_seconds
  test %rdi, %rdi
  jz 4f
  mov %rax, (%rdi)
4:ret
5:mov $201, %eax
  syscall
  ret
seedbed_vdso_end:
  .popsection
)");

extern "C" {
[[gnu::visibility("hidden")]] extern const char seedbed_vdso_clock_gettime[],  // NOLINT
    seedbed_vdso_gettimeofday[], seedbed_vdso_time[], seedbed_vdso_end[];      // NOLINT
}

namespace seedbed::guest {
namespace {

static_assert(kClockPageAddress == 0x600000001000 && kClockReadCost.count() == 200,
              "the code of the vDSO repeats these constants");

// The words of user_regs_struct.
enum Word : size_t {
  kR10 = 7,
  kR9 = 8,
  kR8 = 9,
  kRax = 10,
  kRbx = 5,
  kRcx = 11,
  kRdx = 12,
  kRsi = 13,
  kRdi = 14,
  kOriginalRax = 15,
  kRip = 16,
  kCs = 17,
  kRsp = 19,
};
static_assert(offsetof(user_regs_struct, rsp) == kRsp * sizeof(uint64_t));
constexpr std::array<Word, 6> kArgumentWords{kRdi, kRsi, kRdx, kR10, kR8, kR9};
constexpr uint64_t kArchGetCpuid = 0x1011;
constexpr uint64_t kArchSetCpuid = 0x1012;
constexpr uint64_t kNoCall = ~uint64_t{0};

// The names of the system calls in the order of their numbers, which have one gap.
constexpr std::string_view kCallsFromZero =
    "read write open close stat fstat lstat poll lseek mmap mprotect munmap brk rt_sigaction "
    "rt_sigprocmask rt_sigreturn ioctl pread64 pwrite64 readv writev access pipe select "
    "sched_yield mremap msync mincore madvise shmget shmat shmctl dup dup2 pause nanosleep "
    "getitimer alarm setitimer getpid sendfile socket connect accept sendto recvfrom sendmsg "
    "recvmsg shutdown bind listen getsockname getpeername socketpair setsockopt getsockopt clone "
    "fork vfork execve exit wait4 kill uname semget semop semctl shmdt msgget msgsnd msgrcv "
    "msgctl fcntl flock fsync fdatasync truncate ftruncate getdents getcwd chdir fchdir rename "
    "mkdir rmdir creat link unlink symlink readlink chmod fchmod chown fchown lchown umask "
    "gettimeofday getrlimit getrusage sysinfo times ptrace getuid syslog getgid setuid setgid "
    "geteuid getegid setpgid getppid getpgrp setsid setreuid setregid getgroups setgroups "
    "setresuid getresuid setresgid getresgid getpgid setfsuid setfsgid getsid capget capset "
    "rt_sigpending rt_sigtimedwait rt_sigqueueinfo rt_sigsuspend sigaltstack utime mknod uselib "
    "personality ustat statfs fstatfs sysfs getpriority setpriority sched_setparam sched_getparam "
    "sched_setscheduler sched_getscheduler sched_get_priority_max sched_get_priority_min "
    "sched_rr_get_interval mlock munlock mlockall munlockall vhangup modify_ldt pivot_root "
    "_sysctl prctl arch_prctl adjtimex setrlimit chroot sync acct settimeofday mount umount2 "
    "swapon swapoff reboot sethostname setdomainname iopl ioperm create_module init_module "
    "delete_module get_kernel_syms query_module quotactl nfsservctl getpmsg putpmsg afs_syscall "
    "tuxcall security gettid readahead setxattr lsetxattr fsetxattr getxattr lgetxattr fgetxattr "
    "listxattr llistxattr flistxattr removexattr lremovexattr fremovexattr tkill time futex "
    "sched_setaffinity sched_getaffinity set_thread_area io_setup io_destroy io_getevents "
    "io_submit io_cancel get_thread_area lookup_dcookie epoll_create epoll_ctl_old epoll_wait_old "
    "remap_file_pages getdents64 set_tid_address restart_syscall semtimedop fadvise64 "
    "timer_create timer_settime timer_gettime timer_getoverrun timer_delete clock_settime "
    "clock_gettime clock_getres clock_nanosleep exit_group epoll_wait epoll_ctl tgkill utimes "
    "vserver mbind set_mempolicy get_mempolicy mq_open mq_unlink mq_timedsend mq_timedreceive "
    "mq_notify mq_getsetattr kexec_load waitid add_key request_key keyctl ioprio_set ioprio_get "
    "inotify_init inotify_add_watch inotify_rm_watch migrate_pages openat mkdirat mknodat "
    "fchownat futimesat newfstatat unlinkat renameat linkat symlinkat readlinkat fchmodat "
    "faccessat pselect6 ppoll unshare set_robust_list get_robust_list splice tee sync_file_range "
    "vmsplice move_pages utimensat epoll_pwait signalfd timerfd_create eventfd fallocate "
    "timerfd_settime timerfd_gettime accept4 signalfd4 eventfd2 epoll_create1 dup3 pipe2 "
    "inotify_init1 preadv pwritev rt_tgsigqueueinfo perf_event_open recvmmsg fanotify_init "
    "fanotify_mark prlimit64 name_to_handle_at open_by_handle_at clock_adjtime syncfs sendmmsg "
    "setns getcpu process_vm_readv process_vm_writev kcmp finit_module sched_setattr "
    "sched_getattr renameat2 seccomp getrandom memfd_create kexec_file_load bpf execveat "
    "userfaultfd membarrier mlock2 copy_file_range preadv2 pwritev2 pkey_mprotect pkey_alloc "
    "pkey_free statx io_pgetevents rseq ";
constexpr std::string_view kCallsFrom424 =
    "pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount "
    "fsopen fsconfig fsmount fspick pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 "
    "process_madvise epoll_pwait2 mount_setattr quotactl_fd landlock_create_ruleset "
    "landlock_add_rule landlock_restrict_self memfd_secret process_mrelease futex_waitv "
    "set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait "
    "futex_requeue ";

const std::vector<std::string_view>& call_names() {
  static const std::vector<std::string_view> names = [] {
    std::vector<std::string_view> all;
    for (auto [first, list] : {std::pair(0, kCallsFromZero), std::pair(424, kCallsFrom424)}) {
      all.resize(first);
      for (size_t end = 0; (end = list.find(' ')) != std::string_view::npos;) {
        all.push_back(list.substr(0, end));
        list.remove_prefix(end + 1);
      }
    }
    return all;
  }();
  return names;
}

struct CpuidResult {
  uint32_t eax = 0, ebx = 0, ecx = 0, edx = 0;
};

// Executes cpuid, which may be trapped in the supervisor too, once for each question.
CpuidResult host_cpuid(uint32_t leaf, uint32_t subleaf) {
  constexpr size_t kMaxAnswers = 4096;
  static std::map<std::pair<uint32_t, uint32_t>, CpuidResult> answers;
  if (answers.size() == kMaxAnswers) answers.clear();
  const auto [entry, is_new] = answers.try_emplace({leaf, subleaf});
  CpuidResult& result = entry->second;
  if (!is_new) return result;
  const bool is_trapped = syscall(SYS_arch_prctl, kArchGetCpuid, 0L) == 0;
  arch::trap_cpuid(false);
  __cpuid_count(leaf, subleaf, result.eax, result.ebx, result.ecx, result.edx);
  arch::trap_cpuid(is_trapped);
  return result;
}

// The answer of this processor, without the number of the core and without the instructions that
// give another result each time.
CpuidResult steady_cpuid(uint32_t leaf, uint32_t subleaf) {
  CpuidResult result = host_cpuid(leaf, subleaf);
  if (leaf == 1) {
    result.ebx &= 0x00ffffff;   // the APIC id
    result.ecx &= ~(1U << 30);  // rdrand
  } else if (leaf == 7 && subleaf == 0) {
    result.ebx &= ~(1U << 4 | 1U << 11 | 1U << 18);  // transactional memory, rdseed
    result.ecx &= ~(1U << 22);                       // rdpid
  } else if (leaf == 0xb || leaf == 0x1f || leaf == 0x80000026) {
    result.edx = 0;  // the x2APIC id
  } else if (leaf == 0x8000001e) {
    result = {.ebx = result.ebx & 0xff00};  // the ids of the core and its node
  }
  return result;
}

}  // namespace

bool Registers::load(pid_t thread) {
  static_assert(sizeof(user_regs_struct) <= sizeof(words_));
  return ptrace(PTRACE_GETREGS, thread, nullptr, words_.data()) == 0;
}

bool Registers::store(pid_t thread) const {
  return ptrace(PTRACE_SETREGS, thread, nullptr, words_.data()) == 0;
}

Address Registers::instruction_pointer() const { return words_[kRip]; }
void Registers::set_instruction_pointer(Address address) { words_[kRip] = address; }
Address Registers::stack_pointer() const { return words_[kRsp]; }
bool Registers::is_64_bit() const { return words_[kCs] == 0x33; }
int64_t Registers::result() const { return static_cast<int64_t>(words_[kRax]); }

SystemCall Registers::call() const {
  SystemCall call{.number = static_cast<int64_t>(words_[kOriginalRax])};
  for (size_t i = 0; i < kArgumentWords.size(); ++i) call.arguments[i] = words_[kArgumentWords[i]];
  return call;
}

void Registers::set_arguments(const Arguments& arguments) {
  for (size_t i = 0; i < kArgumentWords.size(); ++i) words_[kArgumentWords[i]] = arguments[i];
}

void Registers::replace_call(const SystemCall& call) {
  words_[kOriginalRax] = call.number;
  set_arguments(call.arguments);
}

void Registers::finish_call(int64_t result) {
  words_[kOriginalRax] = kNoCall;
  words_[kRax] = result;
}

void Registers::repeat_call(const SystemCall& call) {
  finish_call(call.number);
  set_arguments(call.arguments);
  words_[kRip] -= arch::call_instruction().size();
}

Registers::Emulated Registers::emulate_instruction(std::string_view code, uint64_t counter) {
  const bool is_rdtscp = code.starts_with("\x0f\x01\xf9");
  if (is_rdtscp || code.starts_with("\x0f\x31")) {
    words_[kRax] = counter & 0xffffffff;
    words_[kRdx] = counter >> 32;
    if (is_rdtscp) words_[kRcx] = 0;
    words_[kRip] += is_rdtscp ? 3 : 2;
    return Emulated::kCounter;
  }
  if (code.starts_with("\x0f\xa2")) {
    const CpuidResult result = steady_cpuid(words_[kRax], words_[kRcx]);
    words_[kRax] = result.eax;
    words_[kRbx] = result.ebx;
    words_[kRcx] = result.ecx;
    words_[kRdx] = result.edx;
    words_[kRip] += 2;
    return Emulated::kIdentification;
  }
  return Emulated::kNothing;
}

uint64_t Registers::hash() const {
  // The kernel's own word and the resume flag depend on how the thread was stopped.
  constexpr size_t kFlags = 18;
  auto words = words_;
  words[kOriginalRax] = 0;
  words[kFlags] &= 0xcd5;
  return quick_hash({reinterpret_cast<const char*>(words.data()), sizeof(words)});
}

namespace arch {

bool is_ported() { return true; }
uint32_t audit_architecture() { return AUDIT_ARCH_X86_64; }
std::string_view call_instruction() { return "\x0f\x05"; }
size_t clone_child_tid_argument() { return 3; }

std::string_view call_name(int64_t number) {
  return number >= 0 && number < std::ssize(call_names()) ? call_names()[number] : "";
}

std::optional<int64_t> call_number(std::string_view name) {
  const auto found = std::find(call_names().begin(), call_names().end(), name);
  if (found == call_names().end()) return std::nullopt;
  return found - call_names().begin();
}

uint64_t hash_vector_registers(pid_t thread) {
  user_fpregs_struct registers{};
  ptrace(PTRACE_GETFPREGS, thread, nullptr, &registers);
  return quick_hash(
      {reinterpret_cast<const char*>(&registers), offsetof(user_fpregs_struct, padding)});
}

void trap_time_stamp_counter(bool traps) {
  prctl(PR_SET_TSC, traps ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
}
void trap_cpuid(bool traps) { syscall(SYS_arch_prctl, kArchSetCpuid, traps ? 0L : 1L); }

SystemCall call_that_traps_cpuid() { return {SYS_arch_prctl, {kArchSetCpuid, 0}}; }

bool has_random_instruction(std::string_view code) {
  for (size_t at = 0; (at = code.find("\x0f\xc7", at)) != std::string_view::npos; ++at) {
    if (at + 2 < code.size() && static_cast<uint8_t>(code[at + 2]) >= 0xf0) return true;
  }
  return false;
}

VdsoCode vdso_code() {
  const auto offset_of = [](const char* label) {
    return reinterpret_cast<uintptr_t>(label) -
           reinterpret_cast<uintptr_t>(seedbed_vdso_clock_gettime);
  };
  return {.bytes = {seedbed_vdso_clock_gettime, offset_of(seedbed_vdso_end)},
          .functions = {{"__vdso_clock_gettime", 0},
                        {"__vdso_gettimeofday", offset_of(seedbed_vdso_gettimeofday)},
                        {"__vdso_time", offset_of(seedbed_vdso_time)}},
          .version = "LINUX_2.6",
          .machine = EM_X86_64};
}

}  // namespace arch
}  // namespace seedbed::guest

#else

namespace seedbed::guest {
namespace {

template <class T = void>
T not_ported() {
  CHECK(arch::is_ported());
  return T();
}

}  // namespace

bool Registers::load(pid_t) { return not_ported<bool>(); }
bool Registers::store(pid_t) const { return not_ported<bool>(); }
Address Registers::instruction_pointer() const { return not_ported<Address>(); }
void Registers::set_instruction_pointer(Address) { not_ported(); }
Address Registers::stack_pointer() const { return not_ported<Address>(); }
bool Registers::is_64_bit() const { return not_ported<bool>(); }
SystemCall Registers::call() const { return not_ported<SystemCall>(); }
int64_t Registers::result() const { return not_ported<int64_t>(); }
void Registers::set_arguments(const Arguments&) { not_ported(); }
void Registers::replace_call(const SystemCall&) { not_ported(); }
void Registers::finish_call(int64_t) { not_ported(); }
void Registers::repeat_call(const SystemCall&) { not_ported(); }
Registers::Emulated Registers::emulate_instruction(std::string_view, uint64_t) {
  return not_ported<Emulated>();
}
uint64_t Registers::hash() const { return words_[not_ported<size_t>()]; }

namespace arch {

bool is_ported() { return false; }
uint32_t audit_architecture() { return not_ported<uint32_t>(); }
std::string_view call_name(int64_t) { return not_ported<std::string_view>(); }
std::optional<int64_t> call_number(std::string_view) { return not_ported<int64_t>(); }
std::string_view call_instruction() { return not_ported<std::string_view>(); }
size_t clone_child_tid_argument() { return not_ported<size_t>(); }
uint64_t hash_vector_registers(pid_t) { return not_ported<uint64_t>(); }
void trap_time_stamp_counter(bool) { not_ported(); }
void trap_cpuid(bool) { not_ported(); }
SystemCall call_that_traps_cpuid() { return not_ported<SystemCall>(); }
bool has_random_instruction(std::string_view) { return not_ported<bool>(); }
VdsoCode vdso_code() { return not_ported<VdsoCode>(); }

}  // namespace arch
}  // namespace seedbed::guest

#endif
