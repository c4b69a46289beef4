// Disks: what stands in the log of the sagas and in the stores of the services, followed through
// the `durable` events of a run. The checks look here, never at what a process says of itself. They
// share one (sim/check/shared_views.h).
//
//   disks->follow(event);
//   for (; next < disks->log().size(); ++next) judge(disks->log()[next]);
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/journal/invariants_journal.h"
#include "protocols/saga/checks/course.h"
#include "protocols/saga/core/orchestrator.h"
#include "protocols/saga/core/records.h"
#include "protocols/saga/places.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/transaction.h"
#include "protocols/storage/invariants_durable_state.h"
#include "protocols/storage/invariants_replay.h"
#include "sim/check/checker.h"
#include "sim/check/replicas/durable_image.h"
#include "sim/core/check.h"
#include "sim/core/event.h"

namespace seedbed::saga {

// What the last `durable`, `start` or `probe` event has brought; earlier things are not kept.
template <class Thing>
class Latest {
 public:
  // What has come since the last call with that counter, which begins at 0. Whoever calls must do
  // so after each such event.
  std::span<const Thing> since(size_t& seen) const {
    SEEDBED_CHECK(seen >= forgotten_);
    const size_t known = seen - forgotten_;
    seen = forgotten_ + things_.size();
    return std::span(things_).subspan(known);
  }
  void add(Thing thing) { things_.push_back(std::move(thing)); }
  void forget() {
    forgotten_ += things_.size();
    things_.clear();
  }

 private:
  std::vector<Thing> things_;
  size_t forgotten_ = 0;
};

struct RowChange {
  std::string_view row;
  int64_t before = 0;
  int64_t value = 0;
};

// A service, or the provider, has committed something. Views of its disk: valid until the next
// event. What a check needs later, it must copy.
struct Committed {
  std::string_view service;
  services::TransactionView transaction = {};
  services::Status before{};            // of the same key
  std::vector<RowChange> changes = {};  // the rows of the transaction
  Moment moment;
};

// Why the record may not follow what the log has said of its saga, in a phrase; empty if it may.
using Complaint = std::string (*)(const Course& course, const Record& record);
struct Objection {
  Complaint by = nullptr;
  size_t record = 0;  // its place in the log
  std::string text;
};

inline constexpr std::string_view kProvider = "provider";

class Disks {
 public:
  explicit Disks(const Places& places);
  virtual ~Disks() = default;

  static EventKinds interests() { return journal::DurableJournal::interests(); }
  // Takes in such an event; ignores events that it has seen.
  void follow(const TraceEvent& event) {
    if (event.index > seen_ || event.index == kNoEvent) take_in(event);
  }

  const Places& places() const { return places_; }
  // In the order in which they happened.
  const std::vector<Logged>& log() const { return log_; }
  // What all of that says of each saga.
  const Courses& courses() const { return courses_; }
  // Asks about each later record, before courses() takes it in, so that no check has to replay the
  // log for itself. Call before the first event.
  void ask(Complaint complaint) { complaints_.push_back(complaint); }
  const std::vector<Objection>& objections() const { return objections_; }
  const Latest<Committed>& commits() const { return commits_; }
  // What the service, or the provider, would recover if it lost power now.
  const services::PackedStore& store(std::string_view service) const;
  // The inbox entry for that key at whichever service has one; the provider is left out.
  services::EntryView inbox_entry(std::string_view key) const;
  // Empty if nobody serves on that machine.
  std::string_view service_at(NodeId node) const;
  // Of whoever leads, by the log.
  uint64_t token() const { return token_; }

  // Checkpoints that were compared with the records they stand for.
  uint64_t checkpoints() const { return checkpoints_; }
  // A sentence, once one was found that differs.
  const std::string& contradiction() const { return contradiction_; }
  // Whether an operator sees that the saga needs him.
  virtual bool waits_for_operator(const SagaId& /*id*/) const { return false; }

 protected:
  // Where no orchestrator keeps a log, what services commit says how far a saga has come.
  virtual void follow_log(const TraceEvent& event);
  virtual void look(const Committed& /*committed*/) {}
  // Before the next event: whoever looks at commits has seen all of the last one.
  virtual void conclude() {}
  void log(Record record, const Moment& moment);
  void compare(bool same, NodeId node, uint64_t place);
  // `flaw`: what is wrong with the checkpoint, as a phrase; empty if nothing is.
  void note_checkpoint(std::string_view flaw, NodeId node, uint64_t place);

 private:
  // What the records of the log amount to.
  struct Replayed {
    Orchestrator orchestrator{Definition()};
    bool take(uint8_t type, std::string_view bytes);
    bool restore(std::string_view checkpoint) { return orchestrator.recover(checkpoint, {}); }
    services::FieldList fields() const { return orchestrator.fields(); }
    bool operator==(const Replayed& other) const {
      return orchestrator.has_state_of(other.orchestrator);
    }
  };
  struct Service {
    NodeId node{};
    std::string name;
    storage::DurableState<services::PackedStore> store;
  };

  void take_in(const TraceEvent& event);
  void follow_service(const TraceEvent& event, Service& service);
  void commit(const TraceEvent& event, const Service& service, std::string_view record);

  Places places_;
  journal::DurableJournal journal_;
  storage::Replay<Replayed> replay_;
  storage::Lsn last_ = 0;
  std::vector<Service> services_;
  std::vector<Logged> log_;
  Courses courses_;
  std::vector<Complaint> complaints_;
  std::vector<Objection> objections_;
  Latest<Committed> commits_;
  uint64_t token_ = 0;
  uint64_t checkpoints_ = 0;
  std::string contradiction_;
  EventIndex seen_ = kNoEvent;
};

using DisksPtr = std::shared_ptr<Disks>;

}  // namespace seedbed::saga
