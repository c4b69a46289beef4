// The rules on which an orchestrator rests, each a small function with a name. Each mutant is
// written beside the rule that it breaks, in rules.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "protocols/saga/definition.h"
#include "protocols/saga/mutants.h"

namespace seedbed::saga {

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}

  // --- What the log says comes next ---

  // Whether a step is taken back that has begun, given whether it is known to be done.
  bool takes_back(bool done) const;
  // Whether a step is taken back only after those that came after it.
  bool reverses_order() const;
  // Whether a saga may turn back, given whether it is behind its pivot.
  bool may_turn(bool past_pivot) const;
  // Whether it ends, having turned, given whether anything was taken back.
  bool ends(bool took_back) const;

  // --- Recovery ---

  // How many of so many records behind the checkpoint are read.
  size_t reads(size_t records) const;
  // By which definition a saga goes on: that with which it began, or that of today.
  const Definition& definition(const Definition& logged, const Definition& today) const;
  // Whether sagas that were open go on.
  bool resumes() const;
  // Whether they go on from where they were.
  bool keeps_progress() const;
  // Whether the deadlines of open sagas start again.
  bool restarts_deadlines() const;
  // Whether a checkpoint holds the reason why a client's last saga was aborted.
  bool checkpoints_reasons() const;

  // --- Asking ---

  // Whether a service is asked only when the log has it.
  bool logs_first() const;
  // Whether it is written down that a saga turns back because it took too long.
  bool logs_turn() const;
  // The key under which a service is asked, from attempt 1, by an orchestrator of that token.
  std::string key(const std::string& key, uint64_t attempt, uint64_t token) const;
  // Whether a compensation is asked for until it is done.
  bool insists() const;
  // Whether no answer is an answer.
  bool silence_is_failure() const;
  // Whether a client is told only what the log has.
  bool tells_late() const;
  // Whether an operator's write-off covers a pending step, given whether that was escalated.
  bool writes_off(bool escalated) const;

 private:
  Mutant mutant_;
};

}  // namespace seedbed::saga
