// The result of a suite, as text, JSON and JUnit.
#pragma once

#include <string>
#include <vector>

#include "sim/driver/flaky/suite/test_record.h"
#include "tools/cli/common/json.h"
#include "tools/cli/exec/arguments.h"

namespace seedbed {

class SuiteReport {
 public:
  // Ranks the records. The other arguments must outlive the report.
  SuiteReport(std::vector<TestRecord> records, BatchSummary together,
              const ExecArguments& arguments, const Context& context);

  ExitCode exit_code() const;
  std::string text() const;
  std::string json() const;
  std::string junit() const;

 private:
  std::string summary() const;
  std::string tests_that_need_others() const;
  std::string repeat_seed(const TestRecord& record, const TestFailure& failure) const;
  std::string repeat_shrunk(const TestFailure& failure) const;
  Json failure_json(const TestRecord& record, const TestFailure& failure) const;
  std::string details(const TestRecord& record, const TestFailure& failure) const;
  std::string details(const TestRecord& record) const;

  std::vector<TestRecord> records_;
  BatchSummary together_;
  const ExecArguments& arguments_;
  const Context& context_;
};

}  // namespace seedbed
