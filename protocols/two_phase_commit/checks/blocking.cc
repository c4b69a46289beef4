// Blocking, and the check Progress, which it excuses.
#include "protocols/two_phase_commit/checks/blocking.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/payload.h"
#include "sim/check/replicas/progress.h"
#include "sim/check/run_history.h"
#include "sim/check/workloads/accessed_keys.h"
#include "sim/history/books.h"
#include "sim/history/orders.h"

namespace seedbed::two_phase_commit {
namespace {

using Kind = Deed::Kind;

constexpr std::string_view kWeakness = "2PC-W1";

int64_t ms(Duration duration) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
}

std::string counted(size_t count, std::string_view what) {
  return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

// Judges each client alone, so that a blocked client does not excuse another one.
class Progress final : public Checker {
 public:
  Progress(LedgerPtr ledger, const LivenessOptions& options)
      : Checker("Progress"),
        clients_(options.clients),
        progress_("Progress", options.clients, options.bound, options.patience),
        blocking_(std::move(ledger)) {}
  EventKinds interests() const override {
    return Blocking::interests()
        .with(EventKind::kInvoke)
        .with(EventKind::kReturn)
        .with(EventKind::kCrash)
        .with(EventKind::kEnd);
  }
  bool needs(Topic topic) const override {
    return Blocking::needs(topic) || is_about<wire::Run::Request>(topic);
  }
  void share(const std::shared_ptr<RunHistory>& history) override { history_ = history; }
  void on_event(const TraceEvent& event) override {
    if (Blocking::interests().contains(event.kind)) blocking_.follow(event);
    if (event.kind == EventKind::kSend) {
      if (healed_ != kNoEvent) follow_request(event);
      return;
    }
    if (event.kind == EventKind::kHeal) healed_ = event.index;
    if (event.kind == EventKind::kInvoke || event.kind == EventKind::kReturn) {
      history_->follow(event);
    }
    if (progress_.interests().contains(event.kind)) progress_.on_event(event);
  }
  void finish() override {
    std::optional<std::set<NodeId>> blocked;
    evaluated(progress_.result().evaluated);
    for (const NodeId client : clients_) {
      const std::optional<CheckResult> found = progress_.finding_about(client);
      if (!found) continue;
      const CheckResult& result = *found;
      if (result.status == CheckStatus::kInconclusive)
        conclude(result.status, result.message, result.facts, result.event);
      if (result.status != CheckStatus::kLiveness) continue;
      if (!blocked) blocked = blocked_clients();
      if (blocked->contains(client)) {
        excuse_by(std::string(kWeakness), CheckStatus::kLiveness, blocking_.census().value_or(""),
                  result.facts, result.event);
      } else {
        conclude(CheckStatus::kLiveness, result.message, result.facts, result.event,
                 result.contrast);
      }
    }
  }

 private:
  // The rows that a request to the shop locks depend on what it reads, so its rounds name them.
  void follow_request(const TraceEvent& send) {
    const auto* round = payload_as<wire::Run::Request>(send);
    if (round == nullptr) return;
    for (const auto& step : round->steps())
      requested_.push_back({.event = send.index, .client = send.node, .key = step.key()});
  }

  std::vector<std::string> keys_requested_for(const Entry& entry) const {
    std::vector<std::string> keys;
    for (const auto& [event, client, key] : requested_) {
      const bool was_open =
          event > entry.invoked && (entry.returned == kNoEvent || event < entry.returned);
      if (client == entry.client && was_open) keys.push_back(key);
    }
    return keys;
  }

  // The clients that asked in vain, after healing, for a key that is locked for ever. While such an
  // operation waits, it holds the locks of its other keys, so those count as well.
  std::set<NodeId> blocked_clients() const {
    const History& history = history_->so_far();
    std::set<std::string> locked = blocking_.locked_for_ever();
    std::set<NodeId> blocked;
    for (const Entry& entry : history.entries()) {
      const bool is_recent = entry.returned == kNoEvent || entry.returned > healed_;
      if (!is_recent || entry.outcome() == Outcome::kOk) continue;
      const std::vector<std::string> keys = shop::concerns(entry.operation)
                                                ? keys_requested_for(entry)
                                                : keys_accessed(history, entry);
      const auto is_locked = [&](const std::string& key) {
        return locked.contains(key) || locked.contains(book_of(key));
      };
      if (std::none_of(keys.begin(), keys.end(), is_locked)) continue;
      blocked.insert(entry.client);
      locked.insert(keys.begin(), keys.end());
    }
    return blocked;
  }

  struct RequestedKey {
    EventIndex event{};
    NodeId client{};
    std::string key;
  };

  std::vector<RequestedKey> requested_;  // since the healing
  std::vector<NodeId> clients_;
  ProgressChecker progress_;
  Blocking blocking_;
  EventIndex healed_ = kNoEvent;
  std::shared_ptr<RunHistory> history_ = std::make_shared<RunHistory>();
};

}  // namespace

bool Blocking::needs(Topic topic) {
  return Ledger::needs(topic) || is_about<wire::Work::Request, wire::Work::Response>(topic);
}

void Blocking::follow_work(const TraceEvent& send) {
  if (const auto* work = payload_as<wire::Work::Request>(send)) return asked_->follow(send, *work);
  if (unanswered_timeout_ != std::pair(send.time, send.node)) return;
  const auto* answer = payload_as<wire::Work::Response>(send);
  if (answer == nullptr || answer->outcome() != wire::OUTCOME_ABORTED) return;
  unanswered_timeout_.reset();
  lock_timeouts_.push_back(
      {.time = send.time,
       .round = {.machine = send.node, .id = from_wire(answer->id()), .number = answer->round()}});
}

void Blocking::follow(const TraceEvent& event) {
  if (event.kind == EventKind::kSend) return follow_work(event);
  ledger_->follow(event);
  switch (event.kind) {
    case EventKind::kHeal: healed_ = true; return;
    case EventKind::kOutside: outside_.insert(event.node); return;
    case EventKind::kCrash:
      // A healed server that stops itself is not lost to a fault, so it excuses nothing.
      if (!healed_ || outside_.contains(event.node)) gone_.insert(event.node);
      return;
    case EventKind::kPause: gone_.insert(event.node); return;
    case EventKind::kStart:
    case EventKind::kResume: gone_.erase(event.node); return;
    case EventKind::kCut: cut_.insert({event.node, event.peer}); return;
    case EventKind::kReached:
      if (event.name == "two_phase_commit.lock_timeout") {
        unanswered_timeout_.emplace(event.time, event.node);
      }
      return;
    case EventKind::kEnd: end_ = event.time; return;
    default: return;
  }
}

bool Blocking::linked(NodeId one, NodeId other) const {
  if (gone_.contains(one) || gone_.contains(other)) return false;
  return !cut_.contains({one, other}) && !cut_.contains({other, one});
}

std::vector<NodeId> Blocking::able(NodeId name) const {
  const std::vector<NodeId> members = ledger_->roles().members(name);
  std::vector<NodeId> able;
  for (const NodeId one : members) {
    const auto reached = std::count_if(members.begin(), members.end(),
                                       [&](NodeId other) { return linked(one, other); });
    if (static_cast<size_t>(reached) > members.size() / 2) able.push_back(one);
  }
  return able;
}

bool Blocking::in_touch(NodeId one, NodeId other) const {
  const std::vector<NodeId> here = able(one);
  const std::vector<NodeId> there = able(other);
  return std::any_of(here.begin(), here.end(), [&](NodeId machine) {
    return std::any_of(there.begin(), there.end(),
                       [&](NodeId peer) { return linked(machine, peer); });
  });
}

bool Blocking::hopeless(NodeId participant, const TxnId& id) const {
  if (in_touch(participant, id.coordinator)) return false;
  const std::vector<NodeId>& writers = ledger_->writers(id);
  // An operator's decision is not the coordinator's, so a participant does not pass it on.
  const auto was_decided_by_operator = [&](NodeId writer) {
    return std::ranges::any_of(ledger_->operator_decisions(), [&](const OperatorDecision& one) {
      return one.deed.node == writer && one.deed.id == id;
    });
  };
  return std::all_of(writers.begin(), writers.end(), [&](NodeId writer) {
    return writer == participant || !in_touch(participant, writer) ||
           was_decided_by_operator(writer) || ledger_->participant(writer).in_doubt.contains(id);
  });
}

std::vector<InDoubt> Blocking::in_doubt() const {
  std::vector<InDoubt> doubts;
  for (const NodeId node : ledger_->roles().participants) {
    if (!runs(node)) continue;
    for (const auto& [id, prepared] : ledger_->participant(node).in_doubt) {
      doubts.push_back({.participant = node, .id = id, .hopeless = hopeless(node, id)});
    }
  }
  return doubts;
}

std::vector<TxnId> Blocking::untold() const {
  std::vector<TxnId> untold;
  for (const NodeId node : ledger_->roles().coordinators) {
    for (const auto& [id, writers] : ledger_->coordinator(node).committed) {
      const bool all = std::all_of(writers.begin(), writers.end(),
                                   [&](NodeId writer) { return in_touch(node, writer); });
      if (all) untold.push_back(id);
    }
  }
  return untold;
}

std::optional<std::string> Blocking::census() const {
  std::set<TxnId> transactions;
  std::set<NodeId> participants;
  size_t locks = 0;
  Time since = Time::max();
  for (const InDoubt& doubt : in_doubt()) {
    if (!doubt.hopeless) continue;
    transactions.insert(doubt.id);
    participants.insert(doubt.participant);
    locks += ledger_->participant(doubt.participant).in_doubt.at(doubt.id).locks.size();
    const Deed* vote = ledger_->find(Kind::kPrepared, doubt.participant, doubt.id);
    if (vote != nullptr) since = std::min(since, vote->time);
  }
  if (transactions.empty()) return std::nullopt;
  return fmt::format(
      "no server that knows the decision is reachable: {} in doubt on {}, holding {} for {} ms so "
      "far; "
      "others gave up waiting for a lock {} times",
      counted(transactions.size(), "transaction"), counted(participants.size(), "participant"),
      counted(locks, "lock"), ms(end_ - since), count_victims());
}

bool Blocking::is_blocked_by(const LockTimeout& timeout, const InDoubt& doubt) const {
  if (!doubt.hopeless || ledger_->name_of(timeout.round.machine) != doubt.participant) return false;
  const Deed* vote = ledger_->find(Kind::kPrepared, doubt.participant, doubt.id);
  if (vote == nullptr || timeout.time < vote->time) return false;
  bool conflicts = false;
  for (const Lock& lock : ledger_->participant(doubt.participant).in_doubt.at(doubt.id).locks) {
    asked_->for_each(timeout.round, [&](KeysAsked::Key key) {
      const bool both_read = lock.mode == LockMode::kShared && !key.excludes;
      conflicts = conflicts || (!both_read && asked_->name_of(key.number) == lock.key);
    });
  }
  return conflicts;
}

size_t Blocking::count_victims() const {
  const std::vector<InDoubt> doubts = in_doubt();
  return static_cast<size_t>(std::ranges::count_if(lock_timeouts_, [&](const LockTimeout& timeout) {
    return std::ranges::any_of(doubts,
                               [&](const InDoubt& doubt) { return is_blocked_by(timeout, doubt); });
  }));
}

bool Blocking::has_victims() const { return count_victims() > 0; }

std::set<std::string> Blocking::locked_for_ever() const {
  std::set<std::string> keys;
  for (const InDoubt& doubt : in_doubt()) {
    if (!doubt.hopeless) continue;
    for (const Lock& lock : ledger_->participant(doubt.participant).in_doubt.at(doubt.id).locks) {
      keys.insert(lock.key);
    }
  }
  return keys;
}

std::vector<Fact> Blocking::facts() const {
  std::vector<Fact> facts;
  for (const InDoubt& doubt : in_doubt()) {
    const Deed* vote = ledger_->find(Kind::kPrepared, doubt.participant, doubt.id);
    if (vote != nullptr && facts.size() < 8) facts.push_back(fact_of(*vote));
  }
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event < b.event; });
  return facts;
}

std::unique_ptr<Checker> make_progress(LedgerPtr ledger, const LivenessOptions& options) {
  return std::make_unique<Progress>(std::move(ledger), options);
}

}  // namespace seedbed::two_phase_commit
