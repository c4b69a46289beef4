// AC5: once the faults are over, every participant learns every decision.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/two_phase_commit/checks/blocking.h"
#include "protocols/two_phase_commit/checks/tables.h"
#include "protocols/two_phase_commit/convert.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"

namespace seedbed::two_phase_commit {
namespace {

// Twice the longest pause between two inquiries of a participant.
constexpr Duration kTimeToLearn = 2s;
// For a healthy disk to make a record durable.
constexpr Duration kTimeToLog = 500ms;

class Ac5 final : public Checker, public WorkMeter {
 public:
  // With `inquire_after`, the rules of make_strict_ac5() apply.
  Ac5(LedgerPtr ledger, std::optional<Duration> inquire_after)
      : Checker("AC5"),
        ledger_(ledger),
        blocking_(std::move(ledger)),
        inquire_after_(inquire_after) {}

  EventKinds interests() const override {
    const EventKinds kinds = Blocking::interests();
    return is_strict() ? kinds.with(EventKind::kReceive) : kinds;
  }
  bool needs(Topic topic) const override {
    return topic.kind == EventKind::kProbe || Blocking::needs(topic) ||
           is_about<wire::Inquire::Request, wire::Decide::Request>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) {
      blocking_.follow(event);
      if (const auto* inquiry = payload_as<wire::Inquire::Request>(event)) {
        inquired_[{ledger_->name_of(event.node), from_wire(inquiry->id())}] = event.time;
      }
    } else if (event.kind == EventKind::kReceive) {
      const auto* decision = healed_ ? received_as<wire::Decide::Request>(event) : nullptr;
      // In a group, the receiver may be a follower.
      if (decision == nullptr || ledger_->roles().are_groups()) return;
      const bool serves = event.time - started_[event.node] > kTimeToLog;
      if (serves) received_.add(from_wire(decision->id()), fact(event, ""));
    } else {
      blocking_.follow(event);
      if (event.kind == EventKind::kHeal) healed_ = event.time;
      if (event.kind == EventKind::kStart) started_[ledger_->name_of(event.node)] = event.time;
      last_ = event.index;
      now_ = event.time;
    }
  }

  WorkLeft work_left() const override {
    const auto can_learn = [](const InDoubt& doubt) { return !doubt.hopeless; };
    const auto in_doubt = std::ranges::count_if(blocking_.in_doubt(), can_learn);
    return {.unit = "undelivered decisions",
            .amount = static_cast<uint64_t>(in_doubt) + blocking_.untold().size()};
  }

  void finish() override {
    evaluated(ledger_->deeds().size());
    for (const InDoubt& doubt : blocking_.in_doubt()) judge_doubt(doubt);
    for (const TxnId& id : blocking_.untold()) judge_commit(id);
    const std::optional<std::string> census = blocking_.census();
    if (census && (!is_strict() || blocking_.has_victims())) {
      excuse_by("2PC-W1", CheckStatus::kLiveness, *census, blocking_.facts(), last_);
    }
  }

 private:
  bool is_strict() const { return inquire_after_.has_value(); }

  // Clients that are blocked or partly cut off may still be working when the run ends.
  bool is_in_flight(const Deed* record) const {
    return record != nullptr && now_ - record->time < kTimeToLearn;
  }

  void judge_doubt(const InDoubt& doubt) {
    const Deed* vote = ledger_->find(Deed::Kind::kPrepared, doubt.participant, doubt.id);
    std::vector<Fact> facts;
    if (vote != nullptr) facts.push_back(fact_of(*vote));
    const Fact* received = received_.find(doubt.id, [&](const Fact& one) {
      return one.node == doubt.participant && one.time > started_[one.node] &&
             now_ - one.time > kTimeToLog;
    });
    std::string why;
    std::string expected;
    if (received != nullptr) {
      facts.push_back(*received);
      facts.back().text = "receives the decision on " + to_string(doubt.id);
      why = "which has received the decision";
      expected = "it logs the decision and releases the locks";
    } else if (!doubt.hopeless && !is_in_flight(vote)) {
      why = "although a reachable server knows the decision";
      expected = "it asks the coordinator or another participant, and is told";
    } else if (vote != nullptr && has_stopped_asking(*vote)) {
      why = "which does not ask for the decision";
      expected = "it keeps asking, because the coordinator may return";
    } else {
      return;
    }
    const std::string id = to_string(doubt.id);
    conclude(
        CheckStatus::kLiveness,
        fmt::format("{} is still in doubt on n{}, {}", id, number(doubt.participant), why),
        std::move(facts), last_,
        {.actual = fmt::format("n{} does not know how {} ended", number(doubt.participant), id),
         .expected = std::move(expected),
         .keys = ledger_->keys_written(doubt.id)});
  }

  bool has_stopped_asking(const Deed& vote) {
    if (!is_strict() || !healed_) return false;
    const Time since =
        std::max({vote.time, *healed_, started_[vote.node], inquired_[{vote.node, vote.id}]});
    return now_ - since > kTimeToLearn + 2 * *inquire_after_;
  }

  void judge_commit(const TxnId& id) {
    const Deed* decision = ledger_->find(Deed::Kind::kDecision, id.coordinator, id);
    if (is_in_flight(decision)) return;
    conclude(
        CheckStatus::kLiveness,
        fmt::format("{} is committed, but its coordinator has not logged its end", to_string(id)),
        decision == nullptr ? std::vector<Fact>() : std::vector{fact_of(*decision)}, last_,
        {.actual = "the coordinator still keeps the commit, although it can reach all writers",
         .expected =
             "the coordinator repeats the decision until all acknowledge it, and then forgets it",
         .keys = ledger_->keys_written(id)});
  }

  LedgerPtr ledger_;
  Blocking blocking_;
  std::optional<Duration> inquire_after_;
  std::map<std::pair<NodeId, TxnId>, Time> inquired_;  // the latest inquiry, by participant
  TxnLog<Fact> received_;                              // decisions that arrived after healing
  std::map<NodeId, Time> started_;  // the latest start of a participant's machines
  std::optional<Time> healed_;
  EventIndex last_ = kNoEvent;
  Time now_{};
};

}  // namespace

std::unique_ptr<Checker> make_ac5(LedgerPtr ledger) {
  return std::make_unique<Ac5>(std::move(ledger), std::nullopt);
}

std::unique_ptr<Checker> make_strict_ac5(LedgerPtr ledger, Duration inquire_after) {
  return std::make_unique<Ac5>(std::move(ledger), inquire_after);
}

}  // namespace seedbed::two_phase_commit
