// EvidenceSigns: counts what a run did to each node, and who talked to whom. It is a part of the
// check of gaps.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "sim/programs/checks/contacts.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/records/program_counts.h"
#include "sim/run/evidence/run_evidence.h"

namespace seedbed::programs {

class EvidenceSigns {
 public:
  // `run` must outlive this object.
  explicit EvidenceSigns(const RecordsView& run);

  // Adds the kinds that on_event() needs beside those of `run`.
  static EventKinds interests(EventKinds others);
  void on_event(const TraceEvent& event);
  // Call it once, after the last event.
  RunEvidence finish();

 private:
  void count_fault(NodeId node, std::string_view fault);
  void count_machine(NodeId node, ProgramCounts::Node& machine);
  bool keeps_exiting(NodeId node, const ProgramCounts::Node& machine) const;
  void count_links();
  bool expects_contact() const;
  void count_unknown_operations();
  bool has_other_invariant() const;

  const RecordsView& run_;
  const Setup& setup_;
  std::shared_ptr<Contacts> contacts_;
  std::shared_ptr<ProgramCounts> counts_;
  std::set<NodeId> recorders_;  // the nodes that have recorded something
  bool has_asserted_ = false;
  std::optional<Time> first_fault_;
  RunEvidence evidence_;
};

}  // namespace seedbed::programs
