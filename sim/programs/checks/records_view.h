// RecordsView: what the programs of one run have recorded, and the faults beside it. All checks of
// records share one instance.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/checker.h"
#include "sim/core/limits.h"
#include "sim/history/operation.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

// Values are as text_of() writes them.
struct RecordedOperation {
  Fact invoked;
  std::optional<Fact> ended;
  std::string function;
  std::string key;
  std::string value;
  Outcome outcome = Outcome::kInfo;
  std::optional<std::string> result;  // of an ok operation; otherwise the error
  bool is_final = false;              // it was invoked in a final turn
  bool is_superseded = false;         // its client has repeated the final turns since
};

struct RecordedObservation {
  Fact fact;
  std::string name;
  std::string value;
};

struct RecordedFault {
  Fact begin;  // its text is the name of the fault
  std::optional<Fact> end;
};

class RecordsView {
 public:
  // `setup` must outlive this object.
  explicit RecordsView(const Setup& setup) : setup_(setup) {}

  static EventKinds interests();
  // Processes `event`, unless it is the same as in the previous call.
  void follow(const TraceEvent& event);

  const Setup& setup() const { return setup_; }
  // "c4", and "c4 (worker)".
  std::string name(NodeId node) const;
  std::string name_with_role(NodeId node) const;
  // "worker"; empty if the node has no role.
  std::string role(NodeId node) const;

  std::vector<RecordedOperation> operations;  // in the order of their invocations
  std::vector<RecordedObservation> observations;
  std::vector<RecordedFault> faults;
  Fact last;  // the event that ends the run
  RunEnd end = RunEnd::kRunning;

 private:
  void invoked(const TraceEvent& event);
  void returned(const TraceEvent& event);
  void follow_turns(const TraceEvent& event);

  const Setup& setup_;
  std::map<uint64_t, size_t> open_operations_;  // positions, by the id in the trace
  std::map<uint64_t, size_t> open_faults_;
  std::set<NodeId> in_final_turns_;
  EventIndex followed_ = kNoEvent;
};

// A check that reads the run's RecordsView.
class RecordsCheck : public Checker {
 public:
  RecordsCheck(std::string name, const Setup& setup)
      : Checker(std::move(name)), view_(setup.views->get<RecordsView>(setup)) {}

  EventKinds interests() const override { return RecordsView::interests(); }
  void on_event(const TraceEvent& event) override { view_->follow(event); }

 protected:
  const RecordsView& run() const { return *view_; }

 private:
  std::shared_ptr<RecordsView> view_;
};

}  // namespace seedbed::programs
