// The safety checks of the replicated data types.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/crdt/checks/disks.h"
#include "protocols/crdt/checks/shown_states.h"
#include "protocols/crdt/checks/true_history.h"
#include "sim/check/checker.h"
#include "sim/check/replicas/coherence.h"
#include "sim/history/operation.h"

namespace seedbed::crdt {

using Shown = std::shared_ptr<ShownStates>;
using History = std::shared_ptr<TrueHistory>;
using DisksPtr = std::shared_ptr<Disks>;

// Each visible object has the value that its type specifies for the updates that the replica has
// seen. Evaluates objects.
class AsHistorySays final : public Checker {
 public:
  AsHistorySays(Shown shown, History history)
      : Checker("AsHistorySays"), shown_(std::move(shown)), history_(std::move(history)) {}
  EventKinds interests() const override { return ShownStates::interests(); }
  void on_event(const TraceEvent& event) override;

 private:
  void contradict(const TraceEvent& event, const std::string& key, const std::string& found,
                  const std::string& expected);

  Shown shown_;
  History history_;
  std::map<NodeId, clocks::VersionVector> judged_;  // of each replica, the version last judged
};

// A replica's own updates are durable before they are visible. Evaluates state reports.
class UpdatesDurable final : public Checker {
 public:
  UpdatesDurable(Shown shown, History history, DisksPtr disks)
      : Checker("UpdatesDurable"),
        shown_(std::move(shown)),
        history_(std::move(history)),
        disks_(std::move(disks)) {}
  EventKinds interests() const override { return Disks::interests().with(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override;

 private:
  Shown shown_;
  History history_;
  DisksPtr disks_;
};

// A replica keeps every update that it has acknowledged, because its peers will not resend it.
// Evaluates state reports.
class ConfirmedKept final : public Checker {
 public:
  ConfirmedKept(Shown shown, History history)
      : Checker("ConfirmedKept"), shown_(std::move(shown)), history_(std::move(history)) {}
  EventKinds interests() const override {
    return ShownStates::interests().with(EventKind::kSend).with(EventKind::kFaultBegin);
  }
  bool needs(Topic topic) const override;
  void on_event(const TraceEvent& event) override;

 private:
  struct Word {
    uint64_t name = 0;  // the replica's name when it acknowledged
    clocks::VersionVector version;
    Fact moment;  // the latest acknowledgement; its text is empty
    NodeId to{};
  };

  Shown shown_;
  History history_;
  std::map<NodeId, Word> words_;
};

// A request is executed once, however often it arrives. Evaluates updates.
class RequestsOnce final : public Checker {
 public:
  RequestsOnce(History history, DisksPtr disks)
      : Checker("RequestsOnce"), history_(std::move(history)), disks_(std::move(disks)) {}
  EventKinds interests() const override { return Disks::interests().with(EventKind::kProbe); }
  bool needs(Topic topic) const override { return TrueHistory::needs(topic); }
  void on_event(const TraceEvent& event) override;

 private:
  History history_;
  DisksPtr disks_;
  // By client and operation. An update that a crash loses before it is durable is removed.
  std::map<std::pair<uint32_t, uint64_t>, clocks::Dot> made_;
};

// A read returns a value that some replica showed between call and return. Evaluates reads.
class ReadsAreHeld final : public Checker {
 public:
  // `cart_type`: the type of the objects in which carts are kept, such as "siblings".
  explicit ReadsAreHeld(Shown shown, std::string cart_type = "cart")
      : Checker("ReadsAreHeld"), shown_(std::move(shown)), cart_type_(std::move(cart_type)) {}
  EventKinds interests() const override {
    return ShownStates::interests().with(EventKind::kInvoke).with(EventKind::kReturn);
  }
  void on_event(const TraceEvent& event) override;

 private:
  struct Read {
    std::string key;
    std::vector<std::string> values;
  };

  Shown shown_;
  std::string cart_type_;
  std::map<uint64_t, Read> running_;  // by operation
};

// A replica that has an update has all its causal predecessors. Evaluates state reports.
class Causal final : public Checker {
 public:
  Causal(Shown shown, History history)
      : Checker("Causal"), shown_(std::move(shown)), history_(std::move(history)) {}
  EventKinds interests() const override { return ShownStates::interests(); }
  void on_event(const TraceEvent& event) override;

 private:
  Shown shown_;
  History history_;
};

// At the end of the run, each acknowledged update is on some disk, unless the disk of its origin
// replica was wiped since. Evaluates acknowledged updates.
class NoUpdateLost final : public Checker {
 public:
  NoUpdateLost(History history, DisksPtr disks)
      : Checker("NoUpdateLost"), history_(std::move(history)), disks_(std::move(disks)) {}
  EventKinds interests() const override {
    return Disks::interests().with(EventKind::kProbe).with(EventKind::kReturn);
  }
  bool needs(Topic topic) const override { return TrueHistory::needs(topic); }
  void on_event(const TraceEvent& event) override;
  void finish() override;

 private:
  struct Execution {
    uint64_t operation = 0;
    clocks::Dot dot;
    EventIndex event = kNoEvent;
    Time time{};
    NodeId client{};
  };

  History history_;
  DisksPtr disks_;
  // The latest executed operation of each client. A client has one operation in flight at a time.
  std::map<NodeId, Execution> latest_;
  std::vector<Execution> acknowledged_;
  EventIndex last_ = kNoEvent;
};

// Convert a replica's state report for CoherenceChecker and ConvergenceChecker.
void views_of(ShownStates* shown, const TraceEvent& event, ReplicaViews* to);
std::optional<std::string> digest_of(ShownStates* shown, const TraceEvent& event);

}  // namespace seedbed::crdt
