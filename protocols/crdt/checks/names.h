// NamesGivenTwice: the excuse for reused dots. A replica that loses its disk and keeps its name
// numbers its updates from 1 again. Its peers discard them as duplicates and do not resend its
// earlier updates, so the replicas never converge (CRDT-A1).
//
// CRDT-A1 excuses only a divergence of the wiped replica itself, or of an object that an update
// with a reused dot has changed. The other replicas must agree on all other objects.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/crdt/checks/shown_states.h"
#include "protocols/parts/clocks/version_vector.h"
#include "sim/check/excused.h"

namespace seedbed::crdt {

class NamesGivenTwice final : public ExcusedChecker {
 public:
  // `converged` is a ConvergenceChecker.
  explicit NamesGivenTwice(std::unique_ptr<Checker> converged,
                           std::shared_ptr<ShownStates> shown = std::make_shared<ShownStates>());

  EventKinds interests() const override {
    return ExcusedChecker::interests().with(EventKind::kFaultBegin);
  }
  void on_event(const TraceEvent& event) override;

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override;
  void note_update(const TraceEvent& event, const wire::Made& made);
  std::optional<std::string> unaffected_digest(const TraceEvent& event) const;

  std::shared_ptr<ShownStates> shown_;
  std::unique_ptr<Checker> unaffected_;          // checks what the excuse does not cover
  std::map<NodeId, Fact> wiped_;                 // the first wipe of each replica
  std::map<clocks::Dot, std::string> owners_;    // name_of() the object that each update changed
  std::set<std::string, std::less<>> affected_;  // the owners of updates that share a dot
  std::optional<Fact> first_reuse_;
};

}  // namespace seedbed::crdt
