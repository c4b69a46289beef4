// Judge: a check written as one function of the observed run, which is called when the run ends.
//
//   void no_read_returns_nine(const Observed& run, Judge& judge) {
//     for (const Call* read : run.acknowledged("read")) {
//       judge.evaluated();
//       if (read->reply["value"] == 9) return judge.find({"it read 9", {read->answered}, "8"});
//     }
//   }
//   check("NoNine", "no read returns nine", no_read_returns_nine)
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/maelstrom/checks/observed.h"
#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

class Judge final : public Checker {
 public:
  using Rule = void (*)(const Observed& run, Judge& judge);
  struct Breach {
    std::string message;
    std::vector<Fact> facts;  // the first fact is the cause
    std::string due;          // the expected behaviour
    CheckStatus status = CheckStatus::kViolation;
    std::vector<std::string> topics = {};  // as in Contrast
    Cause cause = Cause::kCheck;
  };

  Judge(std::string name, const Setup& setup, Rule rule);
  // Empty if the node has no role.
  std::string role(NodeId node) const;
  EventKinds interests() const override { return Observed::interests(); }
  void on_event(const TraceEvent& event) override { observed_->follow(event); }
  void finish() override { rule_(*observed_, *this); }

  using Checker::evaluated;
  // Reports a finding. Only the first one is kept.
  void find(Breach breach);

  const wire::Options& options() const { return options_; }
  // The number of operations that the scenario specifies.
  uint64_t planned_operations() const { return planned_operations_; }
  // True if `call` was acknowledged so long before `final_read` that it must have reached all
  // servers.
  bool has_spread(const Call& call, const Call& final_read) const {
    return call.ok() && call.answered.time + time_to_spread_ <= final_read.arrived.time;
  }

 private:
  std::shared_ptr<Observed> observed_;
  Rule rule_;
  const run::Scenario& scenario_;
  wire::Options options_;
  uint64_t planned_operations_;
  Duration time_to_spread_;
};

// Makes a check from `rule`. It runs if `applies` is null, or returns true for the scenario's
// options.
CheckSpec check(std::string name, std::string promise, Judge::Rule rule,
                bool (*applies)(const wire::Options& options) = nullptr);

}  // namespace seedbed::maelstrom
