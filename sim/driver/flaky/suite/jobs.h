// The work that a suite gives to its worker processes, and the messages in which they answer.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/child/message_socket.h"
#include "sim/driver/flaky/suite/suite_hunt.h"
#include "sim/driver/flaky/suite/test_record.h"
#include "sim/explore/campaign/shard.h"

namespace seedbed {

struct SeedReport {
  enum class Kind : uint8_t { kPass, kSkip, kFailure, kDifference, kGap };

  Kind kind = Kind::kPass;
  std::string message = {};
};
SeedReport parse_seed_report(const std::string& text);

// Lives in a worker process, whose directory it changes. Each function blocks.
class SuiteJob {
 public:
  SuiteJob(const SuiteTest& test, const SuitePlan& plan, const DriverContext& context,
           const MessageSocket& parent);

  // Both send a SeedReport for each seed, in order. Only the first can tell a skipped test.
  void run_first_seed(uint64_t seed) const;
  // No seed begins after `time`.
  void run_seeds(const SeedSlice& seeds, std::optional<std::chrono::milliseconds> time) const;
  // Shrinks the run of that failing seed into the file `reproducer`, and sends one message.
  void explain(uint64_t seed, const std::string& reproducer);

 private:
  void send(const SeedReport& report) const;

  const SuiteTest& test_;
  const SuitePlan& plan_;
  FailureSearchOptions search_;
  DriverContext context_;
  const MessageSocket& parent_;
};

// Takes over the message of SuiteJob::explain().
void apply_explanation(const std::string& text, TestRecord& record);

}  // namespace seedbed
