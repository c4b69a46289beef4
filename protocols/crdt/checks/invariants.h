// What replicated data types promise, held against a run.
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

// Whatever a replica shows follows from the updates that it has seen. Evaluates objects.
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

// A replica's own updates are on its disk before anybody sees them. Evaluates what is shown.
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

// A replica keeps what it has told others to have, as nobody tells it that again. Evaluates what is
// shown.
class ConfirmedKept final : public Checker {
 public:
  ConfirmedKept(Shown shown, History history)
      : Checker("ConfirmedKept"), shown_(std::move(shown)), history_(std::move(history)) {}
  EventKinds interests() const override {
    return ShownStates::interests().with(EventKind::kSend).with(EventKind::kFaultBegin);
  }
  void on_event(const TraceEvent& event) override;

 private:
  struct Word {
    uint64_t name = 0;  // of the replica then
    clocks::VersionVector version;
    Fact moment;  // without its text
    NodeId to{};
  };

  Shown shown_;
  History history_;
  std::map<NodeId, Word> words_;
};

// What a client has asked for once is done once, however often the request arrives. Evaluates
// updates.
class RequestsOnce final : public Checker {
 public:
  RequestsOnce(History history, DisksPtr disks)
      : Checker("RequestsOnce"), history_(std::move(history)), disks_(std::move(disks)) {}
  EventKinds interests() const override { return Disks::interests().with(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override;

 private:
  History history_;
  DisksPtr disks_;
  // By client and operation. What a crash takes before it is on a disk was never made.
  std::map<std::pair<uint32_t, uint64_t>, clocks::Dot> made_;
};

// A read returns a value that some replica showed while the client asked. Evaluates reads.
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

// Whoever has an update has all that its maker had seen. Evaluates what is shown.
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

// At the end some disk has each update that was acknowledged, unless the disk of its maker was
// wiped since. Evaluates those updates.
class NoUpdateLost final : public Checker {
 public:
  NoUpdateLost(History history, DisksPtr disks)
      : Checker("NoUpdateLost"), history_(std::move(history)), disks_(std::move(disks)) {}
  EventKinds interests() const override {
    return Disks::interests().with(EventKind::kProbe).with(EventKind::kReturn);
  }
  void on_event(const TraceEvent& event) override;
  void finish() override;

 private:
  History history_;
  DisksPtr disks_;
  // Of each client, the latest of its operations that was carried out. It has one at a time.
  std::map<NodeId, std::pair<uint64_t, clocks::Dot>> latest_;
  std::vector<clocks::Dot> acknowledged_;
  EventIndex last_ = kNoEvent;
};

// What a replica shows, for CoherenceChecker and ConvergenceChecker.
void views_of(ShownStates* shown, const TraceEvent& event, ReplicaViews* to);
std::optional<std::string> digest_of(ShownStates* shown, const TraceEvent& event);

}  // namespace seedbed::crdt
