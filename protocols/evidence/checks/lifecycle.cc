// The check Lifecycle. Evidence moves only along the lifecycle's edges, and ages neither early nor
// late. Each replica makes the same moves, also after a restart. Only valid evidence is served.
// A get makes VALIDATED evidence ACTIVE, and renews STALE evidence.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <tuple>

#include "protocols/evidence/checks/checks.h"
#include "protocols/evidence/words.h"
#include "sim/check/facts.h"
#include "sim/check/payload.h"
#include "sim/check/text.h"
#include "sim/core/limits.h"
#include "sim/history/operation.h"

namespace seedbed::evidence {
namespace {

// The store has its own copy in core/rules.cc. SUPERSEDED leads from any stage to ARCHIVED.
constexpr auto kLegalEdges = std::to_array<std::tuple<wire::Stage, wire::Event, wire::Stage>>({
    {wire::ARCHIVED, wire::ISSUED, wire::CREATED},
    {wire::CREATED, wire::EVIDENCE_COMPLETE, wire::VALIDATED},
    {wire::VALIDATED, wire::FIRST_USE, wire::ACTIVE},
    {wire::VALIDATED, wire::TTL_APPROACHING, wire::STALE},
    {wire::ACTIVE, wire::TTL_APPROACHING, wire::STALE},
    {wire::STALE, wire::REFRESHED, wire::ACTIVE},
    {wire::STALE, wire::TTL_EXCEEDED, wire::EXPIRED},
    {wire::EXPIRED, wire::REFRESHED, wire::VALIDATED},
    {wire::EXPIRED, wire::RETENTION_OVER, wire::ARCHIVED},
});
// After the faults, a leader has this long to carry out a transition that is due.
constexpr Duration kLongestDelay = 1500ms;

wire::Stage due_stage(wire::Stage from, wire::Event event) {
  for (const auto& [edge_from, edge_event, to] : kLegalEdges) {
    if (edge_from == from && edge_event == event) return to;
  }
  return event == wire::SUPERSEDED ? wire::ARCHIVED : from;
}

class Lifecycle final : public LedgerCheck {
 public:
  using LedgerCheck::LedgerCheck;

  EventKinds interests() const override {
    return LedgerCheck::interests()
        .with(EventKind::kSend)
        .with(EventKind::kHeal)
        .with(EventKind::kCut)
        .with(EventKind::kEnd);
  }

 private:
  struct KeyState {
    std::map<uint64_t, wire::Stage> stages{{0, wire::ARCHIVED}};  // from each position on
    Time issued{};                                                // the start of its interval
    Fact entered;
    std::string name;
    bool renewal_is_logged = false;  // since `entered`
    Fact served_stale;               // the first such reply since `entered`

    wire::Stage stage() const { return stages.rbegin()->second; }
  };

  void judge(const TraceEvent& event) override {
    if (event.kind == EventKind::kHeal) healed_ = event.time;
    if (event.kind == EventKind::kCut) links_are_lost_ = true;
    if (event.kind == EventKind::kEnd) judge_end(event);
    if (const auto* applied = payload_as<wire::Applied>(event)) judge_command(event, *applied);
    if (const auto* tampered = payload_as<wire::Tampered>(event)) tampered_key_ = tampered->key();
    if (payload_as<wire::RenewalRefused>(event) != nullptr) renewal_refused_ = true;
    const auto* reply = payload_as<wire::Access::Response>(event);
    if (reply != nullptr && reply->has_evidence()) judge_reply(event, *reply);
    if (payload_as<wire::Fetch::Response>(event) != nullptr) tampered_key_.reset();
    if (const auto* verified = payload_as<wire::Verified>(event)) judge_use(event, *verified);
  }

  void judge_command(const TraceEvent& event, const wire::Applied& applied) {
    evaluated();
    std::string moves = in_words(applied);
    const auto [first, is_new] = first_reports_.try_emplace(applied.position(), fact(event, moves));
    if (first->second.text != moves) {
      return violate(
          event,
          fmt::format("{} and {} moved evidence differently at command {}", server_name(event.node),
                      server_name(first->second.node), applied.position()),
          {first->second, fact(event, moves)}, {.actual = moves, .expected = first->second.text});
    }
    const Ledger::Commit* commit = ledger().commit(applied.position());
    if (!is_new || commit == nullptr) return;
    const Time now(Duration(commit->command.now().latest()));
    if (commit->command.has_renew()) state_of(commit->command.renew()).renewal_is_logged = true;
    for (const wire::Transition& move : applied.transitions()) {
      KeyState& key = state_of(move.key());
      judge_move(event, move, key, now);
      if (move.event() == wire::TTL_EXCEEDED) judge_expiry(event, key, *commit);
      key.renewal_is_logged = false;
      key.served_stale = {};
      key.stages[applied.position()] = move.to();
      key.entered = fact(event, in_words(move));
      const Ledger::TrueLeaf* leaf = ledger().last_leaf(move.key());
      if (leaf == nullptr || (move.event() != wire::ISSUED && move.event() != wire::REFRESHED)) {
        continue;
      }
      key.issued = Time(Duration(leaf->leaf.issued().earliest()));
    }
    for (const wire::Transition& move : applied.transitions()) {
      const KeyState& key = keys_[move.key()];
      if (key.stage() == wire::CREATED || now < deadline(key)) continue;
      reject(event, key, in_words(move), "a later stage, for its age");
    }
  }

  void judge_move(const TraceEvent& event, const wire::Transition& move, const KeyState& key,
                  Time now) {
    const wire::Stage due = due_stage(key.stage(), move.event());
    if (move.from() != key.stage() || move.to() != due) {
      return reject(event, key, in_words(move),
                    fmt::format("{} -> {}", wire::Stage_Name(key.stage()), wire::Stage_Name(due)));
    }
    const bool ages = move.event() == wire::TTL_APPROACHING || move.event() == wire::TTL_EXCEEDED ||
                      move.event() == wire::RETENTION_OVER;
    if (!ages || now >= deadline(key)) return;
    reject(event, key, in_words(move), "no such move before " + seconds(deadline(key)));
  }

  void judge_reply(const TraceEvent& event, const wire::Access::Response& reply) {
    const std::string name =
        std::exchange(tampered_key_, std::nullopt).value_or(reply.evidence().leaf().record().key());
    KeyState& key = state_of(name);
    const wire::Stage stage = std::prev(key.stages.upper_bound(reply.position()))->second;
    const bool must_renew =
        !std::exchange(renewal_refused_, false) && reply.position() >= key.stages.rbegin()->first;
    if (stage == wire::STALE && must_renew && key.served_stale.event == kNoEvent) {
      key.served_stale = fact(event, "serves STALE evidence");
    }
    if (stage == wire::VALIDATED || stage == wire::ACTIVE || stage == wire::STALE) return;
    reject(event, key, fmt::format("serves {} in {}", in_quotes(name), wire::Stage_Name(stage)),
           "evidence in VALIDATED, ACTIVE or STALE");
  }

  // A leader proposes a renewal when it serves STALE evidence. So its log has the renewal before
  // any command that it stamps later.
  void judge_expiry(const TraceEvent& event, const KeyState& key, const Ledger::Commit& expiry) {
    if (key.served_stale.event == kNoEvent || key.renewal_is_logged) return;
    if (ledger().commit(key.stages.rbegin()->first)->term != expiry.term) return;
    if (Time(Duration(expiry.command.now().earliest())) <= key.served_stale.time) return;
    reject(event, key, fmt::format("lets {} expire", in_quotes(key.name)),
           fmt::format("a renewal, because {} served it in STALE at {}",
                       server_name(key.served_stale.node), seconds(key.served_stale.time)));
  }

  void judge_use(const TraceEvent& event, const wire::Verified& verified) {
    const Ledger::TrueLeaf* leaf = ledger().leaf(verified.evidence().index());
    if (leaf == nullptr || verified.has_receipt_for() || verified.has_archived()) return;
    const KeyState& key = state_of(verified.key());
    const bool was_used = std::any_of(
        key.stages.lower_bound(leaf->position), key.stages.end(), [](const auto& entry) {
          return entry.second == wire::ACTIVE || entry.second == wire::STALE;
        });
    if (was_used || ledger().tampering(verified).event != kNoEvent) return;
    violate(event, fmt::format("a get of {} did not make its evidence ACTIVE", in_quotes(key.name)),
            in_order({key.entered, fact(event, "receives the evidence")}),
            {.actual = wire::Stage_Name(key.stage()), .expected = "ACTIVE", .keys = {key.name}});
  }

  KeyState& state_of(const std::string& name) {
    const auto [entry, is_new] = keys_.try_emplace(name);
    if (is_new) entry->second.name = name;
    return entry->second;
  }

  void judge_end(const TraceEvent& event) {
    if (links_are_lost_ || event.value != static_cast<uint64_t>(RunEnd::kCompleted)) return;
    for (const auto& [name, key] : keys_) {
      if (event.time - std::max(healed_, deadline(key)) <
          kLongestDelay + 20 * ledger().excess_delay())
        continue;
      const std::string& stage = wire::Stage_Name(key.stage());
      return conclude(CheckStatus::kLiveness,
                      fmt::format("the evidence of {} was still {} at {}", in_quotes(name), stage,
                                  seconds(event.time)),
                      {key.entered}, event.index,
                      {.actual = stage,
                       .expected = "its next stage at " + seconds(deadline(key)),
                       .keys = {name}});
    }
  }

  // When the evidence must leave its stage.
  Time deadline(const KeyState& key) const {
    const Duration ttl = ledger().ttl();
    if (key.stage() == wire::ARCHIVED) return kNever;
    if (key.stage() == wire::EXPIRED) return key.issued + 2 * ttl;
    return key.issued + (key.stage() == wire::STALE ? ttl : ttl * 2 / 3);
  }

  void reject(const TraceEvent& event, const KeyState& key, const std::string& actual,
              std::string expected) {
    const std::string message = fmt::format("{} broke the lifecycle: {}; expected {}",
                                            server_name(event.node), actual, expected);
    violate(event, message, in_order({key.entered, fact(event, actual)}),
            {.actual = actual, .expected = std::move(expected), .keys = {key.name}});
  }

  std::map<std::string, KeyState> keys_;
  std::map<uint64_t, Fact> first_reports_;   // by position
  std::optional<std::string> tampered_key_;  // of the reply that is about to be sent
  bool renewal_refused_ = false;             // for that reply
  Time healed_ = kNever;
  bool links_are_lost_ = false;
};

}  // namespace

std::unique_ptr<Checker> make_lifecycle(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<Lifecycle>(std::move(name), std::move(ledger));
}

}  // namespace seedbed::evidence
