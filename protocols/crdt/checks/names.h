// Names that are given twice: a replica that has lost its disk, and makes its next updates under
// the name that it had, numbers them as others already know them. Nobody takes those in, nor tells
// it what it had under that name, and no two replicas agree again (CRDT-A1).
//
// That excuses two kinds of disagreement only: any of the wiped replica itself, and one about an
// object that an update with a reused dot has changed. The other replicas must agree on the rest.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/clocks/version_vector.h"
#include "protocols/crdt/checks/shown_states.h"
#include "sim/check/excused.h"

namespace seedbed::crdt {

class NamesGivenTwice final : public ExcusedChecker {
 public:
  // `converged` is a ConvergenceChecker.
  NamesGivenTwice(std::unique_ptr<Checker> converged, std::shared_ptr<ShownStates> shown);

  EventKinds interests() const override {
    return ExcusedChecker::interests().with(EventKind::kFaultBegin);
  }
  void on_event(const TraceEvent& event) override;

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override;
  void note_update(const TraceEvent& event, const wire::Made& made);
  std::optional<std::string> unaffected_digest(const TraceEvent& event) const;

  std::shared_ptr<ShownStates> shown_;
  std::unique_ptr<Checker> unaffected_;          // convergence of what no excuse covers
  std::map<NodeId, Fact> wiped_;                 // the first wipe of each replica
  std::map<clocks::Dot, std::string> owners_;    // name_of() the object that each update changed
  std::set<std::string, std::less<>> affected_;  // the same, of updates that share a dot
  std::optional<Fact> first_reuse_;
};

}  // namespace seedbed::crdt
