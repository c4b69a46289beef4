// The tables of system calls, and the page docs/reference/syscalls.md that lists them.
#include "sim/guest/calls/table.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>

#include <cerrno>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/guest/trace/arch.h"
#include "sim/guest/trace/filter.h"
#include "tests/golden.h"

namespace seedbed::guest {
namespace {

constexpr const char* kCallsPage = R"(# System calls

This page lists what the [supervisor](programs.md) does with each system call on x86-64. The names
are the kernel's, which can differ from the C library's. `tests/guest/table_test.cc` writes the page
from the supervisor's tables.

## Simulated

The supervisor answers these calls, or checks them before the kernel executes them. An option that
the supervisor lacks, such as an unknown `prctl`, fails and is reported.

{}

These work only on files in the [data directory](data_directory.md): {}.

## Passed to the kernel

These calls affect only the caller's memory, registers or signal mask.

{}

`madvise` also passes, except that `MADV_FREE` fails with `EINVAL`. On a node with a data directory,
the supervisor handles `msync`, and `mmap` of a file.

## Accepted and ignored

These calls return 0, have no effect, and are not reported.

{}

`prlimit64` returns fixed limits and ignores new ones, so a program cannot lower its own limits.

## Refused

These calls always fail, and are not reported, because programs commonly try them and do without.

| error | calls |
|---|---|
{}
## All other calls

Any other call fails with `ENOSYS`, and the run's report names and counts it. Examples are
`io_uring_setup`, `inotify_init1`, and `mknodat`, which `mkfifo` uses. Calls through the 32-bit
interface fail with `ENOSYS` and are not reported.
)";

using CallNames = std::set<std::string_view>;

std::string call_list(const CallNames& names, size_t columns = 99) {
  std::string text;
  size_t line_start = 0;
  for (const std::string_view name : names) {
    const std::string item = fmt::format("`{}`", name);
    const bool wraps = text.size() - line_start + 2 + item.size() > columns;
    if (!text.empty()) text += wraps ? ",\n" : ", ";
    if (wraps) line_start = text.size();
    text += item;
  }
  return text;
}

std::string calls_page() {
  CallNames simulated, only_data, passed, ignored;
  std::map<uint32_t, CallNames> refused;  // by error number
  for (const FilterRule& rule : filter_rules()) {
    const uint32_t error = rule.action & SECCOMP_RET_DATA;
    if (rule.action == SECCOMP_RET_ALLOW) {
      passed.insert(rule.call);
    } else {
      (error == 0 ? ignored : refused[error]).insert(rule.call);
    }
  }
  for (const Family& family : common_families()) {
    for (const Handler& handler : family) {
      if (handler.handle == ignore_call) {
        ignored.insert(handler.name);
      } else if (handler.handle == refuse_call) {
        refused[EOPNOTSUPP].insert(handler.name);
      } else if (!passed.contains(handler.name)) {
        simulated.insert(handler.name);
      }
    }
  }
  const std::map<uint32_t, const char*> errors{
      {ENOSPC, "ENOSPC"}, {ENOSYS, "ENOSYS"}, {EOPNOTSUPP, "EOPNOTSUPP"}};
  std::string rows;
  for (const auto& [error, names] : refused)
    rows += fmt::format("| `{}` | {} |\n", errors.at(error), call_list(names, std::string::npos));
  return fmt::format(kCallsPage, call_list(simulated), call_list(only_data), call_list(passed),
                     call_list(ignored), rows);
}

TEST(CallTable, ThePageListsEveryCall) {
  expect_golden("../../docs/reference/syscalls.md", calls_page());
}

TEST(CallTable, NamesDoNotDependOnTheVersionOfTheKernelsHeader) {
  if (!arch::is_ported()) GTEST_SKIP() << "the supervisor does not support this processor";
  EXPECT_EQ(arch::call_number("openat"), SYS_openat);
  EXPECT_EQ(arch::call_number("close_range"), 436);
  for (int64_t call = -1; call < 600; ++call) {
    const bool is_named = (call >= 0 && call <= 334) || (call >= 424 && call <= 456);
    EXPECT_EQ(!arch::call_name(call).empty(), is_named) << call;
  }
}

TEST(CallTable, AMisspeltNameAborts) { EXPECT_DEATH(arch::call_number("opnat"), "CHECK"); }

}  // namespace
}  // namespace seedbed::guest
