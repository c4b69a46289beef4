// Ledger: what the stores and the configuration group have committed, and every write that any
// store has executed. The checks of a run share one, and it calls them after each committed step.
//
// Every step is seen before any process can act on it. So the order of the calls is an order of
// causes, across all stores.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/parts/mover/checks/model.h"
#include "protocols/parts/mover/checks/store_view.h"
#include "protocols/parts/mover/core/config.h"
#include "protocols/parts/mover/phase_run.h"
#include "protocols/raft/checks/settled.h"
#include "sim/check/checker.h"

namespace seedbed::mover {

struct WatchedStore {
  std::string name;  // of its component
  std::unique_ptr<StoreView> view;
  Fact changed = {};      // its latest change of stage, in words
  uint64_t captured = 0;  // writes to moving keys since it last began to capture
};

struct Watched {
  std::vector<NodeId> config_members;
  ring::Ring ring;                   // the first one
  std::vector<WatchedStore> stores;  // store 1, store 2 and so on
  MoveOptions options = MoveOptions();
  bool retires_stores = true;  // servers stop a store that has left the routing
  Duration extra_time{};       // for each step of a move, on a slow network or slow disks
};

// A key's value after one write.
struct Version {
  std::optional<std::string> value;
  Fact written;
  // If the key was moving: that move, and how many changes the source had captured after the write.
  movable::MoveId move = 0;
  uint64_t position = 0;
};

// A state of all keys: without the writes that the source of `move` captured after `position`.
struct Cut {
  movable::MoveId move = 0;  // 0: the present
  uint64_t position = 0;
};

// A key whose row in a store is not what was written.
struct Difference {
  std::string key;
  const Version* expected = nullptr;   // null if the key was never written
  const std::string* found = nullptr;  // null if the store has no such row

  bool is_resurrection() const { return expected == nullptr || !expected->value; }
  bool agrees() const {
    return is_resurrection() ? found == nullptr : found != nullptr && *found == expected->value;
  }
};

class LedgerCheck;

class Ledger {
 public:
  explicit Ledger(const std::function<Watched()>& watch);

  void add(LedgerCheck* check) { checks_.push_back(check); }
  void remove(LedgerCheck* check) { std::erase(checks_, check); }
  bool needs(Topic topic) const;
  // The same event again changes nothing.
  void follow(const TraceEvent& event);

  const Watched& watched() const { return watched_; }
  const Config& config() const { return config_; }
  // The latest record of the coordinator's log, in words.
  const Fact& last_record() const { return last_record_; }
  // True if the coordinator has reported that it damaged a row of the latest move on purpose.
  bool is_damaged() const { return damaged_ == config_.move().id; }
  StoreId stores() const { return static_cast<StoreId>(watched_.stores.size()); }
  const WatchedStore& store(StoreId id) const { return watched_.stores.at(id - 1); }
  const movable::Ownership& ownership(StoreId id) const { return store(id).view->ownership(); }
  // The versions of a key that was written, oldest first.
  const std::vector<Version>& versions(const std::string& key) const { return versions_.at(key); }

  // The key's last version at `cut`; null if it had none.
  const Version* version_at(const std::string& key, const Cut& cut = {}) const;
  // The store's row of the key; null if it has none.
  const std::string* row(StoreId id, const std::string& key) const;

  // Compares the store's rows in `ranges` with what had been written at `cut`. A row that a dual
  // write has taken past the cut is compared with that write.
  std::vector<Difference> differences(StoreId id, const Ranges& ranges, const Cut& cut = {}) const;

 private:
  void follow_config(const TraceEvent& own, const TraceEvent& event);
  void record_write(const TraceEvent& event, StoreId id, const Execution& write);
  void record_command(const TraceEvent& event, StoreId id);
  void record_deviation(const TraceEvent& event, std::string_view where, const Deviation* found);

  Watched watched_;
  raft::SettledLog config_log_;
  Config config_;
  RoutingModel routing_model_;
  bool has_deviated_ = false;
  Fact last_record_;
  std::optional<movable::MoveId> damaged_;
  std::vector<movable::Report> reported_;  // each store's state when the checks last saw it
  std::map<std::string, std::vector<Version>> versions_;
  std::vector<LedgerCheck*> checks_;
  EventIndex followed_ = kNoEvent;
};

// A check that the ledger calls. When a hook runs, the ledger has taken in that step and no later
// one.
class LedgerCheck : public Checker {
 public:
  LedgerCheck(std::string name, std::shared_ptr<Ledger> ledger);
  ~LedgerCheck() override { ledger_->remove(this); }
  LedgerCheck(const LedgerCheck&) = delete;
  LedgerCheck& operator=(const LedgerCheck&) = delete;

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kProbe, EventKind::kReached);
  }
  bool needs(Topic topic) const override { return ledger_->needs(topic); }
  void on_event(const TraceEvent& event) override { ledger_->follow(event); }

  // The coordinator's log has a new record.
  virtual void on_record(const TraceEvent& /*event*/, const Decision& /*decision*/) {}
  // The store has entered another stage; its cursor has advanced; it has executed a write.
  virtual void on_stage(const TraceEvent& /*event*/, StoreId /*store*/) {}
  virtual void on_load(const TraceEvent& /*event*/, StoreId /*store*/) {}
  virtual void on_write(const TraceEvent& /*event*/, StoreId /*store*/,
                        const Execution& /*write*/) {}
  // The store has committed a command, which may have had no effect.
  virtual void on_command(const TraceEvent& /*event*/, StoreId /*store*/) {}
  // The component `where` has differed from its model. Called at most once.
  virtual void on_deviation(const TraceEvent& /*event*/, std::string_view /*where*/,
                            const Deviation& /*deviation*/) {}

 protected:
  const Ledger& ledger() const { return *ledger_; }
  // Like violate(), with the latest record as one more fact, and the latest move in the diagram.
  void violate_in_move(const TraceEvent& event, std::string message, std::vector<Fact> facts,
                       Contrast contrast = {});
  // Reports a row of the store that is not what was written. `when` begins the sentence.
  void violate_by(const TraceEvent& event, std::string_view when, StoreId store,
                  const Difference& difference);

 private:
  std::shared_ptr<Ledger> ledger_;
};

}  // namespace seedbed::mover
