// IsolationChecker: whether the transactions of a run satisfy the isolation level that their store
// promises.
//
//   IsolationChecker checker("StrictSerializable", {IsolationLevel::kStrictSerializable});
//
// A store that promises less than strict serializability is checked against both levels. An anomaly
// that its own level forbids is a violation; one that it permits is a documented weakness.
// sim/check/isolation/isolation.h describes the method.
#pragma once

#include <string>

#include "sim/check/history_checker.h"
#include "sim/check/isolation/isolation.h"
#include "sim/history/history.h"

namespace seedbed {

struct PromisedIsolation {
  IsolationLevel level = IsolationLevel::kStrictSerializable;
  // For a level below strict serializability: the id of the weakness, and its cause.
  std::string weakness = {};
  std::string because = {};
  // The store appends by read-modify-write, so a lost update can lose an element. Lists are then
  // checked as registers (rewritten_lists.h).
  bool lists_are_rewritten = false;
  // What the level permits is a pass, not a weakness: the user asked for this level and no more.
  bool permitted_passes = false;
};

// Evaluates transactions that ended ok. After list_violations() it reports up to 64 anomalies, no
// two of which share a key.
class IsolationChecker : public HistoryChecker {
 public:
  IsolationChecker(std::string name, PromisedIsolation promised)
      : HistoryChecker(std::move(name)), promised_(std::move(promised)) {}

 private:
  void judge(const History& history) override;
  void report_violations(const History& history, const ShownAnomaly& first);
  void find(const History& history, const ShownAnomaly& anomaly, bool excused, EventIndex at);

  PromisedIsolation promised_;
};

}  // namespace seedbed
