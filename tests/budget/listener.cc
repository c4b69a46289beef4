// Linked into every test program: notes what each test cost.
#include <gtest/gtest.h>

#include <cerrno>
#include <string>
#include <string_view>

#include "tests/budget/processor_time.h"

namespace seedbed {
namespace {

// The protocol that a test is charged to: "raft" in raft_test, unless the test sets kCountsFor.
std::string whose(const ::testing::TestInfo& test) {
  const ::testing::TestResult& result = *test.result();
  for (int i = 0; i < result.test_property_count(); ++i) {
    const ::testing::TestProperty& property = result.GetTestProperty(i);
    if (std::string_view(property.key()) == kCountsFor) return property.value();
  }
  const std::string program = program_invocation_short_name;
  return program.substr(0, program.rfind("_test"));
}

class NoteProcessorTime final : public ::testing::EmptyTestEventListener {
  void OnTestStart(const ::testing::TestInfo&) override { began_ = processor_seconds(); }
  void OnTestEnd(const ::testing::TestInfo& test) override {
    note_processor_time(whose(test), processor_seconds() - began_,
                        std::string(test.test_suite_name()) + "." + test.name());
  }
  double began_ = 0;
};

[[maybe_unused]] const bool kListens = [] {
  ::testing::UnitTest::GetInstance()->listeners().Append(new NoteProcessorTime);
  return true;
}();

}  // namespace
}  // namespace seedbed
