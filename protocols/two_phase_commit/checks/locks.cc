// LockHold: a table of locks beside the servers', made of what stands on disks and what arrives.
//
// A transaction that is in doubt on the participant's disk holds the locks that stand there with
// it, until somebody tells the participant what was decided. Whoever does its work on such a key
// meanwhile has not asked for the lock, or got it too early; unless both only read it.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/two_phase_commit/checks/invariants.h"
#include "protocols/two_phase_commit/checks/keys_asked.h"
#include "protocols/two_phase_commit/convert.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"

namespace seedbed::two_phase_commit {
namespace {

using Part = KeysAsked::Part;
using Round = KeysAsked::Round;

class LockHold final : public Checker {
 public:
  LockHold(LedgerPtr ledger, EndsPtr ends)
      : Checker("LockHold"), ledger_(std::move(ledger)), ends_(std::move(ends)) {}
  EventKinds interests() const override {
    return Ledger::interests()
        .with(EventKind::kSend)
        .with(EventKind::kReceive)
        .with(EventKind::kFaultBegin);
  }
  void on_event(const TraceEvent& event) override {
    ledger_->follow(event);
    ends_->follow(event);
    switch (event.kind) {
      case EventKind::kSend: return send(event);
      case EventKind::kReceive: return receive(event);
      case EventKind::kStart: return forget(event.node);
      case EventKind::kFaultBegin: return order(event);
      default: return;
    }
  }

 private:
  void send(const TraceEvent& event) {
    if (const auto* work = payload_as<wire::Work::Request>(event)) {
      asked_.add(event.peer, *work);
    } else if (const auto* done = payload_as<wire::Work::Response>(event)) {
      if (done->outcome() == wire::OUTCOME_UNKNOWN) {
        const NodeId participant = ledger_->name_of(event.node);
        // What a deposed leader does on its own comes to nothing: it cannot vote.
        if (ledger_->is_over(participant, done->incarnation())) return;
        judge(event, participant, {{event.node, from_wire(done->id())}, done->round()});
      }
    } else if (const auto* decision = payload_as<wire::Decide::Request>(event)) {
      carries(event, decision->id(), decision->outcome());
    } else if (const auto* known = payload_as<wire::Inquire::Response>(event)) {
      carries(event, known->id(), known->outcome());
    } else if (const auto* peer = payload_as<wire::AskPeer::Response>(event)) {
      carries(event, peer->id(), peer->outcome());
    }
  }

  void carries(const TraceEvent& event, const wire::TxnId& id, wire::Outcome outcome) {
    if (outcome != wire::OUTCOME_UNKNOWN) on_their_way_[event.id] = from_wire(id);
  }

  void receive(const TraceEvent& event) {
    const auto decision = on_their_way_.find(event.id);
    if (decision != on_their_way_.end()) told_.insert({event.node, decision->second});
  }

  // What is in the memory of a server goes with it.
  void forget(NodeId node) {
    told_.erase_if([&](const Part& part) { return part.first == node; });
    done_.erase_if([&](const Round& round) { return round.first.first == node; });
  }

  // An operator decides whatever is in doubt.
  void order(const TraceEvent& event) {
    if (event.name != "heuristic_commit" && event.name != "heuristic_abort") return;
    for (const NodeId name : ledger_->roles().participants) {
      for (const auto& [id, prepared] : ledger_->participant(name).in_doubt) {
        for (const NodeId machine : ledger_->roles().members(name)) told_.insert({machine, id});
      }
    }
  }

  // Copies of the answer say nothing of what stands there now.
  void judge(const TraceEvent& event, NodeId participant, const Round& round) {
    if (!done_.insert(round)) return;
    evaluated();
    const TxnId& id = round.first.second;
    const auto& keys = asked_.of(round);
    for (const auto& [other, prepared] : ledger_->participant(participant).in_doubt) {
      if (other == id || knows(event.node, other)) continue;
      for (const Lock& lock : prepared.locks) {
        const auto used = std::find_if(keys.begin(), keys.end(),
                                       [&](const auto& key) { return key.name == lock.key; });
        const bool both_read =
            lock.mode == LockMode::kShared && used != keys.end() && !used->excludes;
        if (used == keys.end() || both_read) continue;
        violate(event,
                fmt::format("{} used {} on n{}, which {} has locked and is in doubt", to_string(id),
                            lock.key, number(event.node), to_string(other)),
                facts_of(event, participant, other, id, lock.key),
                {.actual = fmt::format("{} works on {} while {} is in doubt", to_string(id),
                                       lock.key, to_string(other)),
                 .expected = fmt::format("{} waits: n{} has said YES to {}, and does not know the "
                                         "decision",
                                         to_string(id), number(event.node), to_string(other))});
      }
    }
  }

  std::vector<Fact> facts_of(const TraceEvent& event, NodeId participant, const TxnId& in_doubt,
                             const TxnId& id, const std::string& key) const {
    std::vector<Fact> facts;
    const Deed* vote = ledger_->find(Deed::Kind::kPrepared, participant, in_doubt);
    if (vote != nullptr) facts.push_back(fact_of(*vote));
    facts.push_back(fact(event, fmt::format("has done its work on {} for {}", key, to_string(id))));
    return facts;
  }

  // What has ended is decided, whatever it was.
  bool knows(NodeId machine, const TxnId& id) const {
    return told_.contains({machine, id}) || ends_->heard(machine, id);
  }

  LedgerPtr ledger_;
  EndsPtr ends_;
  KeysAsked asked_;
  HashMap<uint64_t, TxnId> on_their_way_;  // decisions, by message
  HashSet<Part> told_;                     // in this life
  HashSet<Round> done_;                    // likewise
};

}  // namespace

std::unique_ptr<Checker> make_lock_hold(LedgerPtr ledger, EndsPtr ends) {
  return std::make_unique<LockHold>(std::move(ledger), std::move(ends));
}

}  // namespace seedbed::two_phase_commit
