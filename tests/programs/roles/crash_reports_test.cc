// tests/programs/kept_tests/identity_test.py has the reports of real runtimes.
#include "sim/programs/records/crash_reports.h"

#include <gtest/gtest.h>

#include "sim/core/hash.h"

namespace seedbed::programs {
namespace {

constexpr std::string_view kTraceback = R"(Traceback (most recent call last):
  File "/shop/a.py", line 9, in <module>
    pay()
  File "/shop/a.py", line 4, in pay
    accounts[name]
    ~~~~~~~~^^^^^^
KeyError: 'c17'
)";
constexpr std::string_view kPytest = R"(    def test_sum():
>       assert total() == 6
E       assert 5 == 6

tests/test_sum.py:12: AssertionError
FAILED tests/test_sum.py::test_sum[8123] - assert 5 == 6
1 failed in 0.03s
)";

std::string identity_in(std::string_view output) {
  Diagnosis found;
  read_crash_report(output, found);
  return found.test + "|" + found.exception + "|" + found.site;
}

TEST(CrashReports, LeaveOutFoldersLinesAndValues) {
  EXPECT_EQ(identity_in(kTraceback), "|KeyError|a.py, pay: accounts[name]");
  EXPECT_EQ(identity_in("a.py:4: in test_a\n  pay(3)\na.py:2: in pay\n  {}[x]\nE   KeyError: 3\n"),
            "|KeyError|a.py, pay: {}[x]");
  EXPECT_EQ(identity_in(kPytest),
            "tests/test_sum.py::test_sum|AssertionError|test_sum.py: assert total() == 6");
}

TEST(CrashReports, IgnoreATracebackAfterWhichTheProgramWentOn) {
  EXPECT_EQ(identity_in(std::string(kTraceback) + "one\ntwo\nthree\nfour\n"), "||");
}

TEST(CrashReports, GiveShortLinesForDamagedOutput) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    std::string text(seed % 2 == 0 ? kTraceback : kPytest);
    for (uint64_t i = 0; i < 3; ++i) {
      const uint64_t random = scramble(mix(seed, i));
      text.replace(random % text.size(), 2, i == 0 ? 2000 : 1, static_cast<char>(random >> 32));
    }
    const std::string identity = identity_in(text);
    EXPECT_LT(identity.size(), 1100U) << seed;
    EXPECT_EQ(identity.find('\n'), std::string::npos) << seed;
  }
}

}  // namespace
}  // namespace seedbed::programs
