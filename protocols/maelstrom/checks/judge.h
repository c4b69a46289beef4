// Judge: a check that is one function of what was observed, called when the run is over.
//
//   void nobody_reads_nine(const Observed& run, Judge& judge) {
//     for (const Call* read : run.acknowledged("read")) {
//       judge.evaluated();
//       if (read->reply["value"] == 9) return judge.find({"it read 9", {read->answered}, "8"});
//     }
//   }
//   check("NoNine", "nobody reads nine", nobody_reads_nine)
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
    std::vector<Fact> facts;  // the first is where it went wrong
    std::string due;          // what should have been
    CheckStatus status = CheckStatus::kViolation;
    std::vector<std::string> topics = {};  // as in Contrast
  };

  Judge(std::string name, const Setup& setup, Rule rule);
  EventKinds interests() const override { return Observed::interests(); }
  void on_event(const TraceEvent& event) override { observed_->follow(event); }
  void finish() override { rule_(*observed_, *this); }

  using Checker::evaluated;
  // The first stands.
  void find(Breach breach);

  const wire::Options& options() const { return options_; }
  // That the scenario asks for.
  uint64_t planned_operations() const { return planned_operations_; }
  // Whether `call` was acknowledged so long before a final read that all servers must know of it.
  bool has_spread(const Call& call, const Call& final_read) const {
    return call.ok() && call.answered.time + time_to_spread_ <= final_read.arrived.time;
  }

 private:
  std::shared_ptr<Observed> observed_;
  Rule rule_;
  wire::Options options_;
  uint64_t planned_operations_;
  Duration time_to_spread_;
};

// `applies`: to scenarios with these options; null: to all.
CheckSpec check(std::string name, std::string promise, Judge::Rule rule,
                bool (*applies)(const wire::Options& options) = nullptr);

}  // namespace seedbed::maelstrom
