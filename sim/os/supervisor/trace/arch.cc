#include "sim/os/supervisor/trace/arch.h"

#include <elf.h>
#include <fmt/format.h>
#include <linux/audit.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/trace/vdso.h"
#include "sim/os/supervisor/trace/watchpoints.h"

#if defined(__x86_64__)

#include <cpuid.h>

// The offsets 0, 8, 16 and 24 from %r8 are the fields of ClockPage. The masks are sets of clock
// ids: 0xf3 has those that need no system call, and 0x21 those that show the time of day.
asm(R"(
  .pushsection .rodata
  .macro seedbed_read_clock slow
    movabs $0x600000001000, %r8
    decq 16(%r8)
    js \slow
    addq $200, (%r8)
    decq 24(%r8)
    jg 9f
    movq $5, 24(%r8)
    addq $1000, (%r8)
9:  mov (%r8), %rax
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

static_assert(kClockPageAddress == 0x600000001000 && kClockReadCost.count() == 200 &&
                  kReadingsPerSlowOne == 5 && kDelayOfSlowReading.count() == 1000,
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
  kFlags = 18,
  kRsp = 19,
  kFsBase = 21,
};
static_assert(offsetof(user_regs_struct, rsp) == kRsp * sizeof(uint64_t));
constexpr std::array<Word, 6> kArgumentWords{kRdi, kRsi, kRdx, kR10, kR8, kR9};
// rbp is word 4, r11 is word 6, and r12 to r15 are the words 3 to 0.
constexpr size_t kDwarfWords[] = {kRax, kRdx, kRcx, kRbx, kRsi, kRdi, 4, kRsp, kR8,
                                  kR9,  kR10, 6,    3,    2,    1,    0, kRip};
constexpr uint64_t kArchGetCpuid = 0x1011;
constexpr uint64_t kArchSetCpuid = 0x1012;
constexpr uint64_t kTrapFlagBit = 0x100;
constexpr uint64_t kNoCall = ~uint64_t{0};

struct NumberedCall {
  size_t number;
  std::string_view name;
};
constexpr NumberedCall kCallsOfHeader[] = {
#include "sim/os/supervisor/trace/kernel_calls.inc"
};

// Traces name unsupported calls, so every build must know the same names. The kernel's header
// supplies those of Linux 4.18, the oldest that we build with. Later calls are listed here.
constexpr size_t kLastCallOfHeader = __NR_rseq;
constexpr size_t kFirstLaterCall = 424;
constexpr std::string_view kLaterCalls[] = {"pidfd_send_signal",
                                            "io_uring_setup",
                                            "io_uring_enter",
                                            "io_uring_register",
                                            "open_tree",
                                            "move_mount",
                                            "fsopen",
                                            "fsconfig",
                                            "fsmount",
                                            "fspick",
                                            "pidfd_open",
                                            "clone3",
                                            "close_range",
                                            "openat2",
                                            "pidfd_getfd",
                                            "faccessat2",
                                            "process_madvise",
                                            "epoll_pwait2",
                                            "mount_setattr",
                                            "quotactl_fd",
                                            "landlock_create_ruleset",
                                            "landlock_add_rule",
                                            "landlock_restrict_self",
                                            "memfd_secret",
                                            "process_mrelease",
                                            "futex_waitv",
                                            "set_mempolicy_home_node",
                                            "cachestat",
                                            "fchmodat2",
                                            "map_shadow_stack",
                                            "futex_wake",
                                            "futex_wait",
                                            "futex_requeue",
                                            "statmount",
                                            "listmount",
                                            "lsm_get_self_attr",
                                            "lsm_set_self_attr",
                                            "lsm_list_modules",
                                            "mseal",
                                            "setxattrat",
                                            "getxattrat",
                                            "listxattrat",
                                            "removexattrat",
                                            "open_tree_attr",
                                            "file_getattr",
                                            "file_setattr"};

// Indexed by number. The names between the two ranges are empty.
constexpr auto kCallNames = [] {
  std::array<std::string_view, kFirstLaterCall + std::size(kLaterCalls)> names;
  names.fill("");
  for (const NumberedCall& call : kCallsOfHeader) {
    if (call.number <= kLastCallOfHeader) names[call.number] = call.name;
  }
  names[kLastCallOfHeader + 1] = "uretprobe";
  std::copy(std::begin(kLaterCalls), std::end(kLaterCalls), names.begin() + kFirstLaterCall);
  return names;
}();

constexpr bool agrees_with_later_calls(const NumberedCall& call) {
  return call.number < kFirstLaterCall || call.number >= kCallNames.size() ||
         kCallNames[call.number] == call.name;
}
static_assert(std::all_of(std::begin(kCallsOfHeader), std::end(kCallsOfHeader),
                          agrees_with_later_calls));

using arch::CpuidResult;
using arch::host_cpuid;

// The features of this processor in leaf 1 or 7, without the instructions that give another result
// each time.
CpuidResult steady_features(uint32_t leaf) {
  CpuidResult result = host_cpuid(leaf, 0);
  if (leaf == 1) {
    result.ecx &= ~(1U << 30);  // rdrand
  } else {
    result.ebx &= ~(1U << 4 | 1U << 11 | 1U << 18);  // transactional memory, rdseed
    result.ecx &= ~(1U << 22);                       // rdpid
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
Address Registers::thread_pointer() const { return words_[kFsBase]; }
bool Registers::has_trap_flag() const { return (words_[kFlags] & kTrapFlagBit) != 0; }
void Registers::clear_trap_flag() { words_[kFlags] &= ~kTrapFlagBit; }

uint64_t Registers::by_dwarf_number(size_t number) const {
  return number < std::size(kDwarfWords) ? words_[kDwarfWords[number]] : 0;
}

void Registers::set_by_dwarf_number(size_t number, uint64_t value) {
  CHECK(number < std::size(kDwarfWords));
  words_[kDwarfWords[number]] = value;
}

uint64_t Registers::flags() const { return words_[kFlags]; }
void Registers::set_flags(uint64_t flags) { words_[kFlags] = flags; }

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

bool Registers::emulate_counter_reading(std::string_view code, uint64_t counter) {
  const bool is_rdtscp = code.starts_with("\x0f\x01\xf9");
  if (!is_rdtscp && !code.starts_with("\x0f\x31")) return false;
  words_[kRax] = counter & 0xffffffff;
  words_[kRdx] = counter >> 32;
  if (is_rdtscp) words_[kRcx] = 0;
  words_[kRip] += is_rdtscp ? 3 : 2;
  return true;
}

uint64_t Registers::hash() const {
  // The kernel's own word and the resume flag depend on how the thread was stopped.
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
  return number >= 0 && number < std::ssize(kCallNames) ? kCallNames[number] : "";
}

int64_t call_number(std::string_view name) {
  const auto found = std::find(kCallNames.begin(), kCallNames.end(), name);
  CHECK(!name.empty() && found != kCallNames.end());
  return found - kCallNames.begin();
}

uint64_t hash_vector_registers(pid_t thread) {
  user_fpregs_struct registers{};
  ptrace(PTRACE_GETFPREGS, thread, nullptr, &registers);
  return quick_hash(
      {reinterpret_cast<const char*>(&registers), offsetof(user_fpregs_struct, padding)});
}

VectorRegister vector_register(pid_t thread, size_t number) {
  user_fpregs_struct registers{};
  ptrace(PTRACE_GETFPREGS, thread, nullptr, &registers);
  VectorRegister value{};
  std::memcpy(value.data(), &registers.xmm_space[4 * number], value.size());
  return value;
}

bool set_vector_register(pid_t thread, size_t number, const VectorRegister& value) {
  user_fpregs_struct registers{};
  if (ptrace(PTRACE_GETFPREGS, thread, nullptr, &registers) != 0) return false;
  std::memcpy(&registers.xmm_space[4 * number], value.data(), value.size());
  return ptrace(PTRACE_SETFPREGS, thread, nullptr, &registers) == 0;
}

// The debug registers DR6 and DR7. The latter has four bits for the kind of each watchpoint.
constexpr size_t kDebugStatus = 6;
constexpr size_t kDebugControl = 7;
constexpr uint64_t kWatchesDataByte = 3 << 16;

bool set_watchpoints(pid_t thread, const std::vector<Watchpoint>& points) {
  const auto set = [&](size_t number, uint64_t value) {
    return ptrace(PTRACE_POKEUSER, thread, offsetof(user, u_debugreg) + number * sizeof(value),
                  value) == 0;
  };
  uint64_t enabled = 0;
  for (size_t i = 0; i < points.size(); ++i) {
    if (!set(i, points[i].address)) return false;
    enabled |= uint64_t{1} << 2 * i | (points[i].is_data ? kWatchesDataByte << 4 * i : 0);
  }
  return set(kDebugControl, enabled);
}

bool set_debug_registers(pid_t thread, const std::vector<Address>& addresses) {
  std::vector<Watchpoint> points;
  for (const Address address : addresses) points.push_back({address});
  return set_watchpoints(thread, points);
}

bool has_stepped_on_watched_data(pid_t thread) {
  const auto get = [&](size_t number) {
    const long value = ptrace(PTRACE_PEEKUSER, thread,
                              offsetof(user, u_debugreg) + number * sizeof(uint64_t), nullptr);
    return value == -1 ? 0 : static_cast<uint64_t>(value);
  };
  const uint64_t hits = get(kDebugStatus);
  for (size_t i = 0; i < kDebugRegisters; ++i) {
    if ((hits >> i & 1) != 0 && (get(kDebugControl) & kWatchesDataByte << 4 * i) != 0) return true;
  }
  return false;
}

void trap_time_stamp_counter(bool traps) {
  prctl(PR_SET_TSC, traps ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
}
void trap_cpuid(bool traps) { syscall(SYS_arch_prctl, kArchSetCpuid, traps ? 0L : 1L); }

bool can_trap_cpuid() {
  const int64_t is_enabled = syscall(SYS_arch_prctl, kArchGetCpuid, 0L);
  return is_enabled >= 0 && syscall(SYS_arch_prctl, kArchSetCpuid, is_enabled) == 0;
}

// cpuid may be trapped in the supervisor too, so it is executed once for each question.
CpuidResult host_cpuid(uint32_t leaf, uint32_t subleaf) {
  constexpr size_t kMaxAnswers = 4096;
  static std::map<std::pair<uint32_t, uint32_t>, CpuidResult> answers;
  if (answers.size() == kMaxAnswers) answers.clear();
  const auto [entry, is_new] = answers.try_emplace({leaf, subleaf});
  CpuidResult& result = entry->second;
  if (!is_new) return result;
  const bool is_trapped = syscall(SYS_arch_prctl, kArchGetCpuid, 0L) == 0;
  trap_cpuid(false);
  __cpuid_count(leaf, subleaf, result.eax, result.ebx, result.ecx, result.edx);
  trap_cpuid(is_trapped);
  return result;
}

std::string describe_processor() {
  const CpuidResult names = host_cpuid(0, 0);
  const std::array vendor{names.ebx, names.edx, names.ecx};
  const CpuidResult basic = steady_features(1);
  const CpuidResult extended = steady_features(7);
  const uint64_t features = mix(mix(basic.ecx, basic.edx), mix(extended.ebx, extended.ecx));
  return fmt::format("{} {:x}, features {:04x}",
                     std::string_view(reinterpret_cast<const char*>(&vendor), sizeof(vendor)),
                     basic.eax, static_cast<uint16_t>(features));
}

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
Address Registers::thread_pointer() const { return not_ported<Address>(); }
bool Registers::has_trap_flag() const { return not_ported<bool>(); }
void Registers::clear_trap_flag() { not_ported(); }
uint64_t Registers::by_dwarf_number(size_t) const { return not_ported<uint64_t>(); }
void Registers::set_by_dwarf_number(size_t, uint64_t) { not_ported(); }
uint64_t Registers::flags() const { return not_ported<uint64_t>(); }
void Registers::set_flags(uint64_t) { not_ported(); }
bool Registers::is_64_bit() const { return not_ported<bool>(); }
SystemCall Registers::call() const { return not_ported<SystemCall>(); }
int64_t Registers::result() const { return not_ported<int64_t>(); }
void Registers::set_arguments(const Arguments&) { not_ported(); }
void Registers::replace_call(const SystemCall&) { not_ported(); }
void Registers::finish_call(int64_t) { not_ported(); }
void Registers::repeat_call(const SystemCall&) { not_ported(); }
bool Registers::emulate_counter_reading(std::string_view, uint64_t) { return not_ported<bool>(); }
uint64_t Registers::hash() const { return words_[not_ported<size_t>()]; }

namespace arch {

bool is_ported() { return false; }
uint32_t audit_architecture() { return not_ported<uint32_t>(); }
std::string_view call_name(int64_t) { return not_ported<std::string_view>(); }
int64_t call_number(std::string_view) { return not_ported<int64_t>(); }
std::string_view call_instruction() { return not_ported<std::string_view>(); }
size_t clone_child_tid_argument() { return not_ported<size_t>(); }
uint64_t hash_vector_registers(pid_t) { return not_ported<uint64_t>(); }
VectorRegister vector_register(pid_t, size_t) { return not_ported<VectorRegister>(); }
bool set_vector_register(pid_t, size_t, const VectorRegister&) { return not_ported<bool>(); }
bool set_debug_registers(pid_t, const std::vector<Address>&) { return not_ported<bool>(); }
bool set_watchpoints(pid_t, const std::vector<Watchpoint>&) { return not_ported<bool>(); }
bool has_stepped_on_watched_data(pid_t) { return not_ported<bool>(); }
void trap_time_stamp_counter(bool) { not_ported(); }
void trap_cpuid(bool) { not_ported(); }
bool can_trap_cpuid() { return not_ported<bool>(); }
CpuidResult host_cpuid(uint32_t, uint32_t) { return not_ported<CpuidResult>(); }
std::string describe_processor() { return not_ported<std::string>(); }
SystemCall call_that_traps_cpuid() { return not_ported<SystemCall>(); }
bool has_random_instruction(std::string_view) { return not_ported<bool>(); }
VdsoCode vdso_code() { return not_ported<VdsoCode>(); }

}  // namespace arch
}  // namespace seedbed::guest

#endif
