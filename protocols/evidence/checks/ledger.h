// Ledger: the truth against which evidence is checked. The committed commands and their times come
// from the disks. Each leaf is the one that the first replica reported for its command; the check
// Existence compares the two. The ledger verifies no hash and no signature.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/evidence/evidence.pb.h"
#include "protocols/raft/checks/settled.h"
#include "sim/check/checker.h"

namespace seedbed::evidence {

// By writer: its last operation. Independent of the version vectors of store and verifier.
using TrueVersion = std::map<uint64_t, uint64_t>;
TrueVersion true_version(const wire::Record& record);

class Ledger {
 public:
  struct Commit {
    wire::Command command;
    uint64_t log_index = 0;
    Fact fact;               // without a text
    raft::Term term{};       // of the leader that committed it
    uint64_t certified = 0;  // the number of leaves that a head covers after it
  };
  struct TrueLeaf {
    wire::Leaf leaf;
    uint64_t index = 0;
    uint64_t position = 0;             // of its command
    uint64_t version = 0;              // the number of writes to its key, through this one
    std::optional<uint64_t> previous;  // the key's leaf before this one
    Fact committed;
  };

  Ledger(std::vector<NodeId> servers, Duration ttl, Duration excess_delay = {})
      : servers_(std::move(servers)), ttl_(ttl), excess_delay_(excess_delay), log_(servers_) {}

  // The same event again changes nothing.
  void follow(const TraceEvent& event);

  const std::vector<NodeId>& servers() const { return servers_; }
  Duration ttl() const { return ttl_; }
  // By how much a round trip and a sync exceed what the constants of the checks allow for.
  Duration excess_delay() const { return excess_delay_; }
  // These return null if there is no such thing.
  const Commit* commit(uint64_t position) const;
  const TrueLeaf* leaf(uint64_t index) const;
  const TrueLeaf* last_leaf(const std::string& key) const;
  const TrueLeaf* leaf_added_by(const TraceEvent& event) const;
  // True if a committed command has the public key of `signer`.
  bool is_registered(uint64_t signer) const { return signers_.contains(signer); }
  bool is_on_disk(NodeId server, const TrueLeaf& leaf) const;
  // How this reply was altered; an empty fact if it was not.
  Fact tampering(const wire::Verified& verified) const;

 private:
  struct KeyHistory {
    std::optional<uint64_t> last_leaf;
    uint64_t writes = 0;
  };

  void add_leaf(const wire::Applied& applied, const Commit& commit);

  std::vector<NodeId> servers_;
  Duration ttl_;
  Duration excess_delay_;
  EventIndex last_event_ = kNoEvent;
  EventIndex last_leaf_event_ = kNoEvent;
  raft::SettledLog log_;
  std::vector<Commit> commits_;  // by position, from 1
  uint64_t applied_ = 0;         // the greatest position that a replica has reported
  std::vector<TrueLeaf> leaves_;
  std::set<uint64_t> signers_;
  std::map<std::string, KeyHistory> keys_;
  std::map<std::pair<std::string, std::string>, Fact> tampered_;  // by key and encoded evidence
};

// A check that shows each event to the ledger before it judges the event.
class LedgerCheck : public Checker {
 public:
  LedgerCheck(std::string name, std::shared_ptr<Ledger> ledger)
      : Checker(std::move(name)), ledger_(std::move(ledger)) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kProbe);
  }
  bool needs(Topic topic) const override;
  void on_event(const TraceEvent& event) final {
    ledger_->follow(event);
    if (!violated()) judge(event);
  }

 protected:
  const Ledger& ledger() const { return *ledger_; }

 private:
  virtual void judge(const TraceEvent& event) = 0;

  std::shared_ptr<Ledger> ledger_;
};

}  // namespace seedbed::evidence
