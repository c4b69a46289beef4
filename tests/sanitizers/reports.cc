// The default options of the sanitizers. They are compiled in, because many tests start programs
// with an environment of their own.

// The linter reads this file in a build without sanitizers.
#ifndef REPORTS
#define REPORTS "report"
#endif

// No command of Seedbed exits with 99, so a test that expects a finding fails at once, too.
#define COMMON_OPTIONS "exitcode=99:log_path='" REPORTS "'"

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): the sanitizers' names
extern "C" {

// The leak sanitizer does not know the fake frames of a suspended fiber: see sim/core/sanitizers.h.
const char* __asan_default_options() { return COMMON_OPTIONS ":detect_stack_use_after_return=0"; }

const char* __ubsan_default_options() { return COMMON_OPTIONS ":print_stacktrace=1"; }
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
