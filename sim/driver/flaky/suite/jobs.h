// The work that a suite gives to its worker processes, and the messages in which they answer.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "sim/driver/flaky/suite/suite_hunt.h"
#include "sim/driver/flaky/suite/test_record.h"
#include "sim/explore/campaign/shard.h"
#include "sim/os/process/message_socket.h"

namespace seedbed {

struct SeedReport {
  enum class Kind : uint8_t { kStart, kPass, kSkip, kFailure, kDifference, kGap };

  Kind kind = Kind::kPass;
  std::string message = {};  // of a start: why it has no snapshot
  std::string identity = {};
  bool is_sequential = false;  // the test has used neither threads nor timers nor sockets
  bool is_limit = false;       // the run has reached the limit of virtual time
};

SeedReport report_of_run(const RunResult& result);
std::string to_message(const SeedReport& report);
SeedReport parse_seed_report(const std::string& text);

// The path in the plan's folder for a reproducer of that failure.
std::string reproducer_path_of(const runners::SuiteTest& test, const TestFailure& failure,
                               const SuitePlan& plan);

// Lives in a worker process, whose directory it changes. Each function blocks.
class SuiteJob {
 public:
  // `max_stall_ms` is 0 for the user's own limit.
  SuiteJob(const runners::SuiteTest& test, int max_stall_ms, const SuitePlan& plan,
           const MessageSocket& parent);

  // For FailureSearchOptions::name, which is that of the test by default.
  void name_as(std::string name) { search_.name = std::move(name); }
  // Sends a SeedReport for each seed, in order.
  void run_seeds(const SeedSlice& seeds) const;
  // For `tests` with the same command as the job's own. Sends a SeedReport for their shared start,
  // and then one for each, in order.
  void run_tests(const std::vector<const runners::SuiteTest*>& tests, uint64_t seed) const;
  // Writes the run of that failing seed into a file like `reproducer`. Returns its path, or "".
  std::string keep(uint64_t seed, const std::string& reproducer, const DriverContext& context);
  // Shrinks the run of the lowest seed of `failure` into its reproducer, or if it has none into a
  // file like `reproducer`. Sends one message. `has_passed` says whether any seed of the test has.
  void explain(const TestFailure& failure, bool has_passed, uint64_t seeds_per_failure,
               const std::string& reproducer, const DriverContext& context);

 private:
  void send(const SeedReport& report) const;
  bool is_compared(uint64_t seed) const;
  SeedReport run_without_snapshot(Runner& runner, const Scenario& scenario, uint64_t seed) const;
  bool passes_without_stalls(uint64_t seed) const;

  int max_stall_ms_;
  const SuitePlan& plan_;
  Scenario scenario_;
  FailureSearchOptions search_;
  const MessageSocket& parent_;
};

// Takes over the message of SuiteJob::explain() about one `failure` of `record`.
void apply_explanation(const std::string& text, TestRecord& record, TestFailure& failure);

}  // namespace seedbed
