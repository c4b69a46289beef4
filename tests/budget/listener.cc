// Linked into every test program: notes what each test cost.
#include <gtest/gtest.h>

#include <cerrno>
#include <string>
#include <string_view>

#include "tests/budget/processor_time.h"

namespace seedbed {
namespace {

std::string folder_of_program() {
  const std::string program = program_invocation_short_name;
  return program.substr(0, program.rfind("_test"));
}

// The protocol that a test is charged to: "raft" in raft_test, unless the test sets kCountsFor.
std::string whose(const ::testing::TestInfo& test) {
  const ::testing::TestResult& result = *test.result();
  for (int i = 0; i < result.test_property_count(); ++i) {
    const ::testing::TestProperty& property = result.GetTestProperty(i);
    if (std::string_view(property.key()) == kCountsFor) return property.value();
  }
  return folder_of_program();
}

class NoteProcessorTime final : public ::testing::EmptyTestEventListener {
  void OnTestEnd(const ::testing::TestInfo& test) override {
    const std::string folder = folder_of_program();
    const double now = processor_seconds();
    note_processor_time({.folder = folder,
                         .protocol = whose(test),
                         .seconds = now - noted_,
                         .test = folder + ":" + test.test_suite_name() + "." + test.name()});
    noted_ = now;
  }
  double noted_ = 0;  // so the first test also pays for the start of the program
};

[[maybe_unused]] const bool kListens = [] {
  ::testing::UnitTest::GetInstance()->listeners().Append(new NoteProcessorTime);
  return true;
}();

}  // namespace
}  // namespace seedbed
