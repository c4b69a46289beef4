// IsolationChecker: whether the transactions of a run keep the isolation level that their store
// promises.
//
//   IsolationChecker checker("StrictSerializable", {IsolationLevel::kStrictSerializable});
//
// Stores that promise less than strict serializability are judged by both: what their own level
// forbids is a violation, and what it permits is the weakness that they document, and nothing else.
// What is looked at, and how, is in sim/check/isolation/isolation.h.
#pragma once

#include <string>

#include "sim/check/history_checker.h"
#include "sim/check/isolation/isolation.h"
#include "sim/history/history.h"

namespace seedbed {

struct PromisedIsolation {
  IsolationLevel level = IsolationLevel::kStrictSerializable;
  // Of a weaker one: the id of the weakness, and why it shows.
  std::string weakness = {};
  std::string because = {};
  // To append is to read a list and to write it anew, so that an element can be lost where updates
  // can. Then lists are judged as registers are (rewritten_lists.h).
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
