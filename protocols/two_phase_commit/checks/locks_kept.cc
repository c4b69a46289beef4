// LocksKept: a key that a transaction has used is locked until it votes. So whoever votes for a
// transaction has let nobody else use the key in between, unless both only read it.
//
// It goes by the order in which a machine says that work is done, and that it votes. Each word
// counts the first time it is said: copies say nothing of what stands there now. A participant that
// has restarted since a part of the work, or that another machine stands for, has no locks for it.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocols/two_phase_commit/checks/invariants.h"
#include "protocols/two_phase_commit/checks/keys_asked.h"
#include "protocols/two_phase_commit/convert.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"

namespace seedbed::two_phase_commit {
namespace {

using Part = KeysAsked::Part;
using Round = KeysAsked::Round;

class LocksKept final : public Checker {
 public:
  explicit LocksKept(Roles roles) : Checker("LocksKept"), roles_(std::move(roles)) {}
  EventKinds interests() const override { return EventKinds(EventKind::kSend, EventKind::kStart); }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kStart) return forget(event.node);
    if (const auto* work = payload_as<wire::Work::Request>(event)) {
      asked_.add(event.peer, *work);
    } else if (const auto* done = payload_as<wire::Work::Response>(event)) {
      if (done->outcome() == wire::OUTCOME_UNKNOWN) use(event, *done);
    } else if (const auto* vote = payload_as<wire::Prepare::Response>(event)) {
      if (vote->vote() != wire::VOTE_NO) judge(event, from_wire(vote->id()));
    }
  }

 private:
  struct Use {
    TxnId id;
    bool excludes = false;
    NodeId node{};
    EventIndex event{};
    Time time{};

    Fact fact(const std::string& key) const {
      return {event, time, node,
              fmt::format("has {} {} for {}", excludes ? "changed, or may change," : "read", key,
                          to_string(id))};
    }
  };
  using Uses = HashMap<std::string, std::vector<Use>>;  // of each key, in order

  // Its transactions are aborted, or in doubt with locks of another kind (LockHold).
  void forget(NodeId machine) {
    uses_.erase(machine);
    first_uses_.erase(machine);
    done_.erase_if([&](const Round& round) { return round.first.first == machine; });
    voted_.erase_if([&](const Part& part) { return part.first == machine; });
  }

  void use(const TraceEvent& event, const wire::Work::Response& done) {
    const TxnId id = from_wire(done.id());
    const uint32_t round = done.round();
    lives_[{roles_.name_of(event.node), id}][round] = done.incarnation();
    const Round here{{event.node, id}, round};
    if (!done_.insert(here)) return;
    auto& first_uses = first_uses_[event.node][id];
    for (const auto& [key, excludes] : asked_.of(here)) {
      std::vector<Use>& uses = uses_[event.node][key];
      first_uses.try_emplace(key, uses.size());
      uses.push_back({.id = id,
                      .excludes = excludes,
                      .node = event.node,
                      .event = event.index,
                      .time = event.time});
    }
  }

  void judge(const TraceEvent& event, const TxnId& id) {
    if (!voted_.insert({event.node, id})) return;
    evaluated();
    std::set<uint32_t> lives;
    for (const auto& [round, life] : lives_[{roles_.name_of(event.node), id}]) lives.insert(life);
    if (lives.size() > 1) {
      violate(event,
              fmt::format("n{} votes for {}, and has forgotten a part of its locks since",
                          number(event.node), to_string(id)),
              {fact(event, "votes for " + to_string(id))},
              {.actual = "a YES to work that was done in two lives of the participant",
               .expected = "NO: the locks of the life before went with the crash"});
    }
    for (const auto& [key, first] : first_uses_[event.node][id]) {
      const std::vector<Use>& uses = uses_[event.node][key];
      compare(event, key, uses, uses.begin() + first);
    }
    first_uses_[event.node].erase(id);
  }

  void compare(const TraceEvent& event, const std::string& key, const std::vector<Use>& uses,
               std::vector<Use>::const_iterator own) {
    bool excludes = false;
    for (auto other = own; other != uses.end(); ++other) {
      if (other->id == own->id) {
        excludes = excludes || other->excludes;
      } else if (excludes || other->excludes) {
        violate(event,
                fmt::format("n{} votes for {}, which had used {}, and has let {} use it since",
                            number(event.node), to_string(own->id), key, to_string(other->id)),
                {own->fact(key), other->fact(key), fact(event, "votes for " + to_string(own->id))},
                {.actual = fmt::format("{} uses {} between work and vote of {}",
                                       to_string(other->id), key, to_string(own->id)),
                 .expected =
                     fmt::format("{} locked for {} until it has voted", key, to_string(own->id))});
        return;
      }
    }
  }

  Roles roles_;
  // Of participants: in which life each round was done last. It may be done again after a crash.
  HashMap<Part, std::map<uint32_t, uint32_t>> lives_;
  KeysAsked asked_;
  HashMap<NodeId, Uses> uses_;  // by machines, in their present lives
  // Until its vote: where in uses_ a transaction has first used each key.
  HashMap<NodeId, HashMap<TxnId, std::map<std::string, ptrdiff_t>>> first_uses_;
  HashSet<Round> done_;
  HashSet<Part> voted_;
};

}  // namespace

std::unique_ptr<Checker> make_locks_kept(const Roles& roles) {
  return std::make_unique<LocksKept>(roles);
}

}  // namespace seedbed::two_phase_commit
