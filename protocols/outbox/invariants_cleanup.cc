#include "protocols/outbox/invariants_cleanup.h"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/check/facts.h"
#include "sim/check/payload.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"

namespace seedbed::outbox {
namespace {

class CacheInvalidated final : public Checker {
 public:
  explicit CacheInvalidated(Disks disks) : Checker("CacheInvalidated"), disks_(std::move(disks)) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kInvoke,
                      EventKind::kReturn, EventKind::kSend, EventKind::kReceive);
  }
  bool needs(Topic topic) const override { return is_about<wire::Forget>(topic); }

  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (const auto* forget = payload_if<wire::Forget>(event)) {
      (event.kind == EventKind::kSend ? sent_ : received_)[forget->key()] = fact(event, "");
    }
    const auto* payload = payload_if<history::Operation>(event);
    if (payload == nullptr) return;
    if (event.kind == EventKind::kInvoke) {
      calls_[event.id] = {
          .key = payload->key(), .invoked = event.time, .forgotten = received_[payload->key()]};
      return;
    }
    const auto call = calls_.extract(event.id);
    if (call.empty() || outcome_from(event.value) != Outcome::kOk) return;
    evaluated();
    if (event.name == kGet) {
      judge_get(event, call.mapped(), payload->has_output() ? &payload->output() : nullptr);
    } else if (payload->output() != kMismatch) {
      judge_change(event, call.mapped());
    }
  }

 private:
  struct Call {
    std::string key;
    Time invoked{};
    Fact forgotten;  // the last Forget that the cache had received by then
  };

  void judge_get(const TraceEvent& event, const Call& get, const std::string* value) {
    if (get.forgotten.event == kNoEvent || disks_->held_since(get.key, value, get.forgotten.time))
      return;
    const std::string found = value == nullptr ? "nothing" : in_quotes(*value);
    Fact forgotten = get.forgotten;
    forgotten.text = "receives Forget for " + in_quotes(get.key);
    violate(event,
            fmt::format("a get of {} found {}, which the cache had been told to forget",
                        in_quotes(get.key), found),
            {forgotten, fact(event, "finds " + found)},
            {.actual = found,
             .expected = "a value that the database has held since the Forget",
             .decided = forgotten,
             .keys = {get.key}});
  }

  void judge_change(const TraceEvent& event, const Call& change) {
    if (sent_[change.key].time >= change.invoked) return;
    violate(event,
            fmt::format("a change of {} was acknowledged, but no replica told the cache",
                        in_quotes(change.key)),
            {fact(event, "receives the acknowledgement")},
            {.actual = "no Forget for that key",
             .expected = "a Forget after each commit",
             .keys = {change.key}});
  }

  Disks disks_;
  std::map<std::string, Fact> sent_;  // the last Forget of each key
  std::map<std::string, Fact> received_;
  std::map<uint64_t, Call> calls_;  // in flight
};

// Answers name no key, so the last permit for any key counts.
class PermitsExpire final : public Checker {
 public:
  explicit PermitsExpire(Duration permit_time)
      : Checker("PermitsExpire"), permit_time_(permit_time) {}

  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  bool needs(Topic topic) const override { return is_about<wire::Remember::Response>(topic); }

  void on_event(const TraceEvent& event) override {
    const auto* answer = payload_as<wire::Remember::Response>(event);
    if (answer == nullptr) return;
    evaluated();
    if (answer->permit() != 0) last_permit_ = fact(event, "gives its last permit");
    // The margin is for the drift of the cache's clock.
    const bool may_be_valid =
        last_permit_.event != kNoEvent && event.time - last_permit_.time <= permit_time_ * 9 / 8;
    if (answer->hit() || may_be_valid) return;
    violate(event, "the cache refuses a permit, although no other reader has a valid one",
            in_order({last_permit_, fact(event, "answers a miss without a permit")}),
            {.actual = "no permit, so the key is not cached",
             .expected = fmt::format("a new permit, {} ms after the last", permit_time_ / 1ms)});
  }

 private:
  Duration permit_time_;
  Fact last_permit_;
};

class BacklogCleared final : public Checker {
 public:
  BacklogCleared(Disks disks, const wire::Options& options, Duration extra_time)
      : Checker("BacklogCleared"),
        disks_(std::move(disks)),
        batch_events_(options.batch_events()),
        idle_time_(2s + extra_time + 2ms * options.poll_ms() + 1ms * options.redeliver_ms()) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kSend, EventKind::kHeal,
                      EventKind::kOutside, EventKind::kCut, EventKind::kEnd);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::Poll::Response, wire::Pull::Response>(topic);
  }

  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (event.kind == EventKind::kSend) {
      if (const auto* poll = payload_as<wire::Poll::Response>(event))
        judge_batch(event, poll->rows());
      if (const auto* pull = payload_as<wire::Pull::Response>(event))
        judge_batch(event, pull->deliveries());
    } else if (event.kind == EventKind::kEnd) {
      if (!is_healed_ || has_permanent_faults_ || !disks_->parts().complete ||
          event.time < last_change_ + idle_time_)
        return;
      judge_leftovers(event, "outbox", disks_->database().rows());
      judge_leftovers(event, "queue", disks_->queue().events());
    } else {
      last_change_ = event.time;
      is_healed_ |= event.kind == EventKind::kHeal;
      has_permanent_faults_ |= event.kind == EventKind::kOutside || event.kind == EventKind::kCut;
    }
  }
  void finish() override { evaluated(disks_->committed().size()); }

 private:
  template <class Rows>
  void judge_batch(const TraceEvent& event, const Rows& rows) {
    std::set<std::pair<uint32_t, uint64_t>> ids;
    for (const auto& row : rows)
      ids.emplace(row.event().id().client(), row.event().id().operation());
    if (rows.size() <= batch_events_ && std::cmp_equal(ids.size(), rows.size())) return;
    const std::string actual =
        fmt::format("{} events, {} of them different", rows.size(), ids.size());
    conclude(
        CheckStatus::kLiveness, fmt::format("n{} sends a batch of {}", number(event.node), actual),
        {fact(event, "sends the batch")}, event.index,
        {.actual = actual, .expected = fmt::format("at most {} events, each once", batch_events_)});
  }

  void judge_leftovers(const TraceEvent& end, std::string_view holder,
                       const std::map<uint64_t, Event>& events) {
    if (events.empty()) return;
    const Event& first = events.begin()->second;
    conclude(CheckStatus::kLiveness,
             fmt::format("all disks are idle, but the {} still has the event c{}.{}", holder,
                         first.id.client, first.id.operation),
             disks_->firsts(first.id), end.index,
             {.actual = fmt::format("{} events in the {}", events.size(), holder),
              .expected = "an event is removed once the next server has it",
              .keys = {first.key}});
  }

  Disks disks_;
  int batch_events_;
  Duration idle_time_;
  Time last_change_{};
  bool is_healed_ = false;
  bool has_permanent_faults_ = false;
};

}  // namespace

std::unique_ptr<Checker> make_cache_invalidated(Disks disks) {
  return std::make_unique<CacheInvalidated>(std::move(disks));
}

std::unique_ptr<Checker> make_permits_expire(Duration permit_time) {
  return std::make_unique<PermitsExpire>(permit_time);
}

std::unique_ptr<Checker> make_backlog_cleared(Disks disks, const wire::Options& options,
                                              Duration extra_time) {
  return std::make_unique<BacklogCleared>(std::move(disks), options, extra_time);
}

}  // namespace seedbed::outbox
