// The tables of system calls, and the page docs/reference/syscalls.md that lists them.
#include "sim/os/supervisor/calls/table.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/os/supervisor/catalogue/catalogue.h"
#include "sim/os/supervisor/trace/arch.h"
#include "sim/os/supervisor/trace/filter.h"
#include "tests/golden.h"

namespace seedbed::guest {
namespace {

constexpr const char* kCallsPage = R"(# System calls

This page says how far the [supervisor](programs.md) supports each system call of Linux 6.17 on
x86-64, by the kernel's names. `seedbed list syscalls` prints the same table, from which
`tests/programs/guest/table_test.cc` writes this page.

An unknown flag, command or option fails, and is [reported](servers.md#refused-calls) like an
unsupported call. Calls through the 32-bit interface fail with `ENOSYS` and are not reported.

## Supported

{}

## Partial

| calls | limit |
|---|---|
{}
## Unsupported

These calls fail with `ENOSYS`, and the run's report names and counts them.

{}

These fail without a report, because runtimes try them and do without:
{}.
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
  CallNames supported, reported, unreported;
  std::map<std::string_view, CallNames> partial;  // by note
  for (const CallDeclaration& call : call_declarations()) {
    switch (call.support) {
      case CallSupport::kSupported: supported.insert(call.name); break;
      case CallSupport::kPartial: partial[call.note].insert(call.name); break;
      case CallSupport::kUnsupported: (call.note.empty() ? reported : unreported).insert(call.name);
    }
  }
  std::set<std::string> rows;
  for (const auto& [note, names] : partial)
    rows.insert(fmt::format("| {} | {} |\n", call_list(names, std::string::npos), note));
  std::string table;
  for (const std::string& row : rows) table += row;
  return fmt::format(kCallsPage, call_list(supported), table, call_list(reported),
                     call_list(unreported));
}

TEST(CallTable, TheCatalogueAgreesWithTheHandlersAndTheFilter) {
  CallNames served{"madvise"};  // the filter decides it by an argument
  CallNames ignored, unreported;
  for (const Family& family : common_families()) {
    for (const Handler& handler : family) served.insert(handler.name);
  }
  for (const FilterRule& rule : filter_rules()) {
    EXPECT_FALSE(served.contains(rule.call)) << rule.call << " never reaches its handler";
    ((rule.action & SECCOMP_RET_DATA) == 0 ? served : unreported).insert(rule.call);
    if (rule.action == SECCOMP_RET_ERRNO) ignored.insert(rule.call);
  }
  for (const CallDeclaration& call : call_declarations()) {
    SCOPED_TRACE(call.name);
    const bool is_partial = call.support == CallSupport::kPartial;
    EXPECT_EQ(call.support != CallSupport::kUnsupported, served.erase(call.name) == 1);
    EXPECT_EQ(!call.note.empty(), is_partial || unreported.contains(call.name));
    EXPECT_TRUE(is_partial || !ignored.contains(call.name));
    EXPECT_LE(call.arguments.size(), Arguments().size());
  }
  EXPECT_EQ(served, CallNames());
}

TEST(CallTable, ThePageListsEveryCall) {
  expect_golden("../../docs/reference/syscalls.md", calls_page());
}

TEST(CallTable, NamesDoNotDependOnTheVersionOfTheKernelsHeader) {
  if (!arch::is_ported()) GTEST_SKIP() << "the supervisor does not support this processor";
  EXPECT_EQ(arch::call_number("openat"), SYS_openat);
  EXPECT_EQ(arch::call_number("close_range"), 436);
  for (int64_t call = -1; call < 600; ++call) {
    const bool is_named = (call >= 0 && call <= 335) || (call >= 424 && call <= 469);
    EXPECT_EQ(!arch::call_name(call).empty(), is_named) << call;
    const CallDeclaration* const declared = find_declaration(call);
    EXPECT_EQ(declared == nullptr ? "" : declared->name, arch::call_name(call));
  }
}

TEST(CallTable, AMisspeltNameAborts) { EXPECT_DEATH(arch::call_number("opnat"), "CHECK"); }

}  // namespace
}  // namespace seedbed::guest
