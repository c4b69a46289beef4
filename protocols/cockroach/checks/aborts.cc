// The checks that notice needless aborts, which clients would hide by their retries.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/cockroach/checks/invariants.h"
#include "protocols/cockroach/checks/txn_view.h"
#include "protocols/cockroach/server/txn_id.h"
#include "protocols/cockroach/words.h"
#include "protocols/parts/ranges/checks/deadlines.h"
#include "protocols/parts/ranges/convert.h"
#include "protocols/parts/ranges/words.h"
#include "sim/check/facts.h"
#include "sim/check/payload.h"
#include "sim/core/codec.h"

namespace seedbed::cockroach {
namespace {

using ranges::in_words;

std::optional<Batch> batch_sent(const TraceEvent& event) {
  const auto* request = payload_as<wire::Kv::Request>(event);
  return request != nullptr ? Codec::decode<Batch>(request->batch()) : std::nullopt;
}

bool is_buggify(const TraceEvent& event, std::string_view site) {
  return event.kind == EventKind::kFault && event.bytes.ends_with(site);
}

Fact with_text(Fact where, std::string text) {
  where.text = std::move(text);
  return where;
}

class Heartbeats final : public TxnCheck {
 public:
  Heartbeats(ranges::LedgerPtr ledger, const HeartbeatTimes& times)
      : TxnCheck("Heartbeats", std::move(ledger)),
        interval_(times.interval),
        extra_time_(times.extra_time) {}

  EventKinds interests() const override {
    return TxnCheck::interests()
        .with(EventKind::kStart)
        .with(EventKind::kResume)
        .with(EventKind::kFault);
  }
  void on_event(const TraceEvent& event) override {
    TxnCheck::on_event(event);
    due_.follow(event);
    // The event does not say which transaction ends without an EndTxn.
    if (is_buggify(event, "cockroach.skips_explicit_commit")) due_.clear_all(event.node);
  }

  void on_message(const TraceEvent& event, ranges::RangeId /*range*/) override {
    const std::optional<Batch> batch = batch_sent(event);
    if (!batch) return;
    evaluated();
    while (const auto missed = due_.take_missed(event)) judge(event, *missed);
    const TxnId id = batch->header.txn.id;
    for (const Request& request : batch->requests) {
      if (std::holds_alternative<Put>(request)) {
        if (writers_.insert(id).second) due_.set(event, id, interval_);
      } else if (std::holds_alternative<HeartbeatTxn>(request)) {
        const bool is_open = writers_.insert(id).second || due_.contains(event.node, id);
        if (is_open) due_.set(event, id, kLongestHeartbeat + extra_time_ + interval_);
      } else if (const auto* end = std::get_if<EndTxn>(&request)) {
        if (!end->in_flight_writes.empty()) continue;  // a STAGING record needs heartbeats too
        writers_.insert(id);
        due_.clear(event.node, id);
      }
    }
  }

 private:
  // The timeout of one heartbeat, and the pause after a redirect.
  static constexpr Duration kLongestHeartbeat = 210ms;

  void judge(const TraceEvent& event, const ranges::Deadlines<TxnId>::Deadline& missed) {
    const auto seen = view().transactions().find(missed.key);
    if (seen == view().transactions().end()) return;
    const SeenTxn& txn = seen->second;
    if (txn.record && txn.record->is_finalized()) return;
    const std::string last = missed.within == interval_ ? "first write" : "last heartbeat";
    const Fact since = with_text(missed.since, fmt::format("sends the {} of {}", last, txn.name));
    const Fact silent = fact(
        event, fmt::format("{} is still open, but its gateway n{} has sent no HeartbeatTxn "
                           "in the {} since its {}",
                           txn.name, number(event.node), in_words(event.time - since.time), last));
    violate(event, silent.text, {since, silent},
            {.actual = "no heartbeat, so a push can abort the transaction as abandoned",
             .expected = "a heartbeat every " + in_words(interval_),
             .decided = since,
             .topics = {txn.name}});
  }

  Duration interval_;
  Duration extra_time_;
  ranges::Deadlines<TxnId> due_;
  std::set<TxnId> writers_;  // they have sent a Put, a HeartbeatTxn or an EndTxn
};

class AbortsJustified final : public TxnCheck {
 public:
  AbortsJustified(ranges::LedgerPtr ledger, const Timeouts& timeouts)
      : TxnCheck("AbortsJustified", std::move(ledger)), timeouts_(timeouts) {}

  EventKinds interests() const override {
    return TxnCheck::interests().with(EventKind::kResume).with(EventKind::kFault);
  }
  void on_event(const TraceEvent& event) override {
    TxnCheck::on_event(event);
    if (event.kind == EventKind::kResume) resumed_[event.node] = event.time;
    if (is_buggify(event, "cockroach.impatient_push")) last_impatient_push_ = event.index;
  }

  void on_write(const TraceEvent& /*event*/, const ranges::Access& write) override {
    Timestamp& newest = newest_[std::string(write.key)];
    newest = std::max(newest, write.timestamp);
  }

  void on_message(const TraceEvent& event, ranges::RangeId /*range*/) override {
    if (const std::optional<Batch> batch = batch_sent(event)) {
      note_push(*batch);
    } else if (const auto* begun = payload_as<wire::Begin::Response>(event)) {
      note_answer(event, from_wire(begun->txn()));
    } else if (const auto* request = payload_as<wire::Statement::Request>(event)) {
      Session& session = sessions_[from_wire(request->txn())];
      if (std::exchange(session.statement, request->number()) == request->number()) return;
      session.asked = fact(event, "");
    } else if (const auto* answer = payload_as<wire::Statement::Response>(event)) {
      note_answer(event, from_wire(answer->txn()));
      judge_answer(event, *answer);
    } else if (const auto* expired = payload_as<wire::SessionExpired>(event)) {
      judge_expiry(event, from_wire(expired->txn()));
    }
  }

  // Only a pusher aborts a record without knowing its intents.
  void before_command(const TraceEvent& event, ranges::RangeId /*range*/,
                      const Command& command) override {
    for (const Effect& effect : command.effects) {
      const auto* record = std::get_if<TxnRecord>(&effect);
      if (record == nullptr || record->status != TxnStatus::kAborted) continue;
      if (!record->lock_spans.empty()) continue;
      // A command closes at least the leaseholder's clock, less the lag.
      judge_push(event, record->txn, command.closed_timestamp + timeouts_.closed_lag);
    }
  }

 private:
  struct Session {
    uint32_t statement = 0;
    Fact asked;     // the first request of that statement; the facts have no text
    Fact answered;  // the gateway's last answer
    Timestamp reads_valid_at;
    bool may_lose_push = false;  // in a deadlock, or to a writer of higher priority
  };

  void note_push(const Batch& batch) {
    for (const Request& request : batch.requests) {
      const auto* push = std::get_if<PushTxn>(&request);
      if (push == nullptr) continue;
      const bool has_priority = push->type == PushType::kAbort &&
                                batch.header.txn.high_priority() && !push->pushee.high_priority();
      if (has_priority || std::ranges::count(push->dependents, push->pushee.id) > 0) {
        sessions_[push->pushee.id].may_lose_push = true;
      }
    }
  }

  // An answer at the end of a pause may have been ready before the pause.
  void note_answer(const TraceEvent& event, TxnId id) {
    if (resumed_[event.node] != event.time) sessions_[id].answered = fact(event, "");
  }

  void judge_push(const TraceEvent& event, const TxnMeta& pushee, Timestamp latest_clock) {
    constexpr int kMissedHeartbeats = 5;
    const auto seen = view().transactions().find(pushee.id);
    if (seen == view().transactions().end()) return;
    const SeenTxn& txn = seen->second;
    if (sessions_[txn.id].may_lose_push || last_impatient_push_ > txn.began.event) return;
    const Timestamp alive = txn.record ? txn.record->last_heartbeat : pushee.min_timestamp;
    const Duration silence = latest_clock.time() - alive.time();
    const Duration threshold = kMissedHeartbeats * timeouts_.heartbeat;
    if (!ranges::is_too_early(silence, threshold)) return;
    report(event, txn.id,
           fmt::format("a push aborts {} only {} after its last sign of life, without a deadlock "
                       "or a writer of higher priority",
                       txn.name, in_words(silence)),
           "a pusher that waits until heartbeats are missing for " + in_words(threshold),
           with_text(txn.record ? txn.recorded : txn.began,
                     fmt::format("{} is alive at {}", txn.name, in_words(alive))));
  }

  void judge_expiry(const TraceEvent& event, TxnId id) {
    const Fact& answered = sessions_[id].answered;
    const Duration idle = event.time - answered.time;
    if (answered.event == kNoEvent || !ranges::is_too_early(idle, timeouts_.idle)) return;
    report(event, id,
           fmt::format("n{} drops the session of {} as idle only {} after it answered its client",
                       number(event.node), name_of(id), in_words(idle)),
           "a session that lasts for " + in_words(timeouts_.idle) + " after each answer",
           with_text(answered, "answers the client of " + name_of(id)));
  }

  void judge_answer(const TraceEvent& event, const wire::Statement::Response& answer) {
    evaluated();
    const auto seen = view().transactions().find(from_wire(answer.txn()));
    if (seen == view().transactions().end()) return;
    const SeenTxn& txn = seen->second;
    Session& session = sessions_[txn.id];
    if (answer.outcome() == wire::Statement::DONE) {
      session.reads_valid_at = ranges::from_wire(answer.timestamp());
    }
    const bool restarts = answer.epoch() > txn.epoch;
    if (!restarts && answer.outcome() != wire::Statement::ABORTED) return;
    const auto error = restarts ? KvError::kRefreshFailed : static_cast<KvError>(answer.error());
    const Fact asked = with_text(session.asked, "sends a statement of " + txn.name);
    if (error == KvError::kRefreshFailed && !has_changed(txn, session.reads_valid_at)) {
      report(event, txn.id,
             fmt::format("a refresh of {} fails, but nothing that it has read in this epoch has a "
                         "version above {}",
                         txn.name, in_words(session.reads_valid_at)),
             "a refresh that succeeds", asked);
    }
    const Duration waited = event.time - asked.time;
    if (error <= KvError::kNoAnswer && ranges::is_too_early(waited, timeouts_.statement)) {
      report(event, txn.id,
             fmt::format("n{} gives up a statement of {} after only {}, and without a conflict",
                         number(event.node), txn.name, in_words(waited)),
             "retries for " + in_words(timeouts_.statement), asked);
    }
  }

  // True if a key that the transaction has read or scanned has a version above `since`.
  bool has_changed(const SeenTxn& txn, Timestamp since) const {
    return std::ranges::any_of(newest_, [&](const auto& version) {
      const auto has_key = [&](const mvcc::Page& page) {
        return ranges::is_within(version.first, page.span);
      };
      return version.second > since &&
             (txn.reads.contains(version.first) || std::ranges::any_of(txn.scans, has_key));
    });
  }

  void report(const TraceEvent& event, TxnId id, const std::string& what, std::string expected,
              const Fact& cause) {
    const Fact wrong = fact(event, what);
    Contrast contrast = ranges::contrast_of(wrong, std::move(expected));
    contrast.topics = {name_of(id)};
    violate(event, what, in_order({cause, wrong}), std::move(contrast));
  }

  Timeouts timeouts_;
  std::map<TxnId, Session> sessions_;
  std::map<std::string, Timestamp> newest_;  // the highest commit timestamp of each key
  std::map<NodeId, Time> resumed_;
  EventIndex last_impatient_push_ = kNoEvent;
};

}  // namespace

std::unique_ptr<Checker> make_heartbeats(ranges::LedgerPtr ledger, const HeartbeatTimes& times) {
  return std::make_unique<Heartbeats>(std::move(ledger), times);
}

std::unique_ptr<Checker> make_aborts_justified(ranges::LedgerPtr ledger, const Timeouts& timeouts) {
  return std::make_unique<AbortsJustified>(std::move(ledger), timeouts);
}

}  // namespace seedbed::cockroach
