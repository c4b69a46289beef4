#include "sim/os/supervisor/trace/filter.h"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include "sim/core/check.h"
#include "sim/os/supervisor/trace/arch.h"
#include "sim/os/supervisor/trace/host_memory.h"
#include "sim/os/supervisor/trace/placement.h"

namespace seedbed::guest {
namespace {

constexpr uint32_t kSucceed = SECCOMP_RET_ERRNO;
constexpr FilterRule kFilterRules[] = {
    // These affect only the memory or the signal mask of the caller.
    {"munmap", SECCOMP_RET_ALLOW},
    {"mprotect", SECCOMP_RET_ALLOW},
    {"mremap", SECCOMP_RET_ALLOW},
    {"brk", SECCOMP_RET_ALLOW},
    {"rt_sigprocmask", SECCOMP_RET_ALLOW},
    {"rt_sigreturn", SECCOMP_RET_ALLOW},
    {"sigaltstack", SECCOMP_RET_ALLOW},
    {"arch_prctl", SECCOMP_RET_ALLOW},
    {"set_robust_list", SECCOMP_RET_ALLOW},
    // These return constants.
    {"sched_get_priority_min", SECCOMP_RET_ALLOW},
    {"sched_get_priority_max", SECCOMP_RET_ALLOW},
    // Hints and settings that mean nothing while one thread runs at a time.
    {"membarrier", kSucceed},
    {"mlock", kSucceed},
    {"mlockall", kSucceed},
    {"munlock", kSucceed},
    {"munlockall", kSucceed},
    {"fadvise64", kSucceed},
    {"readahead", kSucceed},
    // The C library and the runtimes try these, and then do without.
    {"clone3", SECCOMP_RET_ERRNO | ENOSYS},
    {"rseq", SECCOMP_RET_ERRNO | ENOSYS},
    {"pkey_alloc", SECCOMP_RET_ERRNO | ENOSPC},
    {"get_mempolicy", SECCOMP_RET_ERRNO | ENOSYS},
};

using Bpf = std::vector<sock_filter>;

Bpf in_sequence(std::initializer_list<Bpf> parts) {
  Bpf code;
  for (const Bpf& part : parts) code.insert(code.end(), part.begin(), part.end());
  return code;
}

Bpf load_word(size_t offset) {
  return {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<uint32_t>(offset))};
}
Bpf load_argument(size_t index) {
  return load_word(offsetof(seccomp_data, args) + index * sizeof(uint64_t));
}
Bpf decide(uint32_t action) { return {BPF_STMT(BPF_RET | BPF_K, action)}; }

enum class WordTest { kEquals, kDiffersFrom, kHasBits };

// Runs `body` only if the loaded word passes `test`. The body must end in a decision, so the code
// that follows still finds the same word loaded.
Bpf only_if(WordTest test, int64_t value, std::initializer_list<Bpf> body) {
  const Bpf code = in_sequence(body);
  CHECK(!code.empty() && code.size() <= UINT8_MAX && BPF_CLASS(code.back().code) == BPF_RET);
  const int comparison = test == WordTest::kHasBits ? BPF_JSET : BPF_JEQ;
  sock_filter jump = BPF_JUMP(BPF_JMP | comparison | BPF_K, static_cast<uint32_t>(value), 0, 0);
  (test == WordTest::kDiffersFrom ? jump.jt : jump.jf) = static_cast<uint8_t>(code.size());
  return in_sequence({Bpf{jump}, code});
}

// Stops the thread if that argument is a huge page or more.
Bpf trace_if_large(size_t index) {
  const Bpf trace = decide(SECCOMP_RET_TRACE);
  return in_sequence(
      {load_argument(index),
       only_if(WordTest::kHasBits, ~(kHugePageBytes - 1) & UINT32_MAX, {trace}),
       load_word(offsetof(seccomp_data, args) + index * sizeof(uint64_t) + sizeof(uint32_t)),
       only_if(WordTest::kDiffersFrom, 0, {trace})});
}

}  // namespace

std::vector<FilterRule> filter_rules() {
  return {std::begin(kFilterRules), std::end(kFilterRules)};
}

bool changes_only_memory(const SystemCall& call) {
  switch (call.number) {
    case SYS_mmap: return (call.arguments[3] & MAP_ANONYMOUS) != 0;
    case SYS_munmap:
    case SYS_mprotect:
    case SYS_mremap:
    case SYS_madvise:
    case SYS_brk: return true;
    default: return false;
  }
}

bool changes_signal_mask(const SystemCall& call) {
  return call.number == SYS_rt_sigprocmask || call.number == SYS_rt_sigreturn;
}

std::vector<sock_filter> make_filter(bool for_instruments) {
  using enum WordTest;
  const Bpf trace = decide(SECCOMP_RET_TRACE);
  const Bpf allow = for_instruments ? trace : decide(SECCOMP_RET_ALLOW);
  const Bpf allow_memory = host_limits_memory() ? trace : allow;
  Bpf filter = in_sequence(
      {load_word(offsetof(seccomp_data, arch)),
       only_if(kDiffersFrom, arch::audit_architecture(), {decide(SECCOMP_RET_ERRNO | ENOSYS)}),
       load_word(offsetof(seccomp_data, nr))});
  const auto on_call = [&](std::string_view name, std::initializer_list<Bpf> body) {
    filter = in_sequence({filter, only_if(kEquals, arch::call_number(name), body)});
  };
  const AlignedMappings aligned = mappings_that_host_aligns();
  Bpf anonymous = allow_memory;
  if (aligned != AlignedMappings::kNone) {
    const uint32_t odd_bits = aligned == AlignedMappings::kAll ? 0 : kHugePageBytes - 1;
    anonymous =
        in_sequence({only_if(kHasBits, MAP_FIXED, {allow_memory}), load_argument(1),
                     only_if(kHasBits, odd_bits, {allow_memory}), trace_if_large(1), allow_memory});
  }
  on_call("mmap", {load_argument(3), only_if(kHasBits, MAP_ANONYMOUS, {anonymous}), trace});
  on_call("mremap", {trace_if_large(2), allow_memory});
  for (const FilterRule& rule : kFilterRules) {
    const SystemCall call{.number = arch::call_number(rule.call)};
    const Bpf other = changes_signal_mask(call) ? allow : decide(rule.action);
    on_call(rule.call, {changes_only_memory(call) ? allow_memory : other});
  }
  // After MADV_FREE a page keeps or loses its content, depending on the host's memory pressure.
  on_call("madvise", {load_argument(2),
                      only_if(kEquals, MADV_FREE, {decide(SECCOMP_RET_ERRNO | EINVAL)}), allow});
  return in_sequence({filter, trace});
}

bool install_filter(const std::vector<sock_filter>& filter) {
  const sock_fprog program{static_cast<uint16_t>(filter.size()),
                           const_cast<sock_filter*>(filter.data())};
  // Without the flag, older kernels slow the program down with mitigations meant for sandboxes.
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         (syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) ==
              0 ||
          syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program) == 0);
}

}  // namespace seedbed::guest
