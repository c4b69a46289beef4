// The checks of which mode a server is in, and when.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "protocols/modes/checks/checks.h"
#include "sim/check/facts.h"
#include "sim/check/payload.h"
#include "sim/check/text.h"
#include "sim/core/limits.h"

namespace seedbed::modes {
namespace {

// Bounds on the true length of a time that a server measures, if its clock drifts by 10 %.
Duration shortest(int32_t ms) { return Duration(std::chrono::milliseconds(ms)) * 7 / 8; }
Duration longest(int32_t ms) { return Duration(std::chrono::milliseconds(ms)) * 9 / 8; }

// Judges each change of a mode.
class ChangeCheck : public LedgerCheck {
 public:
  using LedgerCheck::LedgerCheck;

 private:
  void judge(const TraceEvent& event) final {
    const auto* change = payload_as<wire::ModeChanged>(event);
    if (change == nullptr) return;
    evaluated();
    judge_change(event, *change, ledger().previous_stay(event.node));
  }
  virtual void judge_change(const TraceEvent& event, const wire::ModeChanged& change,
                            const Ledger::Stay& left) = 0;
};

class Transitions final : public ChangeCheck {
  using ChangeCheck::ChangeCheck;

  void judge_change(const TraceEvent& event, const wire::ModeChanged& change,
                    const Ledger::Stay& left) override {
    if (change.to() <= left.mode + 1) return;
    const std::string step =
        fmt::format("from {} to {}", wire::Mode_Name(left.mode), wire::Mode_Name(change.to()));
    violate(event, fmt::format("{} went straight {}", server_name(event.node), step),
            in_order({left.entered, ledger().stay(event.node).entered}),
            {.actual = "a change " + step,
             .expected = "one step at a time: FLOOR, RECOVERY, DEGRADED, TARGET"});
  }
};

class Hysteresis final : public ChangeCheck {
  using ChangeCheck::ChangeCheck;

  void judge_change(const TraceEvent& event, const wire::ModeChanged& change,
                    const Ledger::Stay& left) override {
    const Duration stayed = event.time - left.entered.time;
    const int32_t dwell_ms = ledger().options().dwell_ms();
    if (left.mode == wire::FLOOR || change.to() < left.mode || stayed >= shortest(dwell_ms)) return;
    const std::string stay = fmt::format("{} ms in {}", stayed / 1ms, wire::Mode_Name(left.mode));
    violate(event,
            fmt::format("{} rose to {} after only {}", server_name(event.node),
                        wire::Mode_Name(change.to()), stay),
            {left.entered, ledger().stay(event.node).entered},
            {.actual = stay, .expected = fmt::format("at least {} ms", dwell_ms)});
  }
};

class Reconciled final : public ChangeCheck {
  using ChangeCheck::ChangeCheck;

  void judge_change(const TraceEvent& event, const wire::ModeChanged& change,
                    const Ledger::Stay& left) override {
    if (left.mode != wire::RECOVERY || change.to() < left.mode) return;
    const Ledger::Commit* missed = ledger().commit_after(change.position());
    if (missed == nullptr || missed->fact.time >= left.entered.time) return;
    violate(event,
            fmt::format("{} left RECOVERY without entry {}, which was committed before it began "
                        "to recover",
                        server_name(event.node), missed->index),
            {ledger().describe(*missed), left.entered, ledger().stay(event.node).entered},
            {.actual = fmt::format("a replica at index {}", change.position()),
             .expected = fmt::format("one at index {} or later", missed->index)});
  }
};

// Compares the mode in which a request is admitted with the messages that the network delivered,
// and with the length of the queue.
class ModeJustified final : public LedgerCheck {
 public:
  using LedgerCheck::LedgerCheck;

  EventKinds interests() const override {
    return LedgerCheck::interests().with(EventKind::kReceive);
  }
  bool needs(Topic topic) const override {
    return topic.kind == EventKind::kReceive || LedgerCheck::needs(topic);
  }

 private:
  void judge(const TraceEvent& event) override {
    const std::vector<NodeId>& servers = ledger().servers();
    if (event.kind == EventKind::kReceive) {
      const bool from_server = std::count(servers.begin(), servers.end(), event.peer) > 0;
      if (from_server && event.peer != event.node) last_received_[event.node] = event.time;
      return;
    }
    if (const auto* reply = payload_as<wire::Execute::Response>(event)) judge_reply(event, *reply);
    const auto* admitted = payload_as<wire::Admitted>(event);
    if (admitted == nullptr) return;
    evaluated();
    if (admitted->mode() == wire::FLOOR || servers.size() == 1) return;
    // A follower learns of all disks from the leader, whose own knowledge may be as old again.
    const Duration timeout = longest(ledger().options().contact_timeout_ms());
    require(event, servers.size() / 2 + 1, timeout);
    if (admitted->mode() == wire::TARGET) require(event, servers.size(), 2 * timeout);
  }

  void judge_reply(const TraceEvent& event, const wire::Execute::Response& reply) {
    const Ledger::Request* request = ledger().request({event.peer, reply.sequence()});
    if (request == nullptr) return;
    // A reply in TARGET needs a round of messages after the request, even at the leader.
    const size_t servers = ledger().servers().size();
    if (reply.status() == wire::SERVED && reply.guarantee().mode() == wire::TARGET && servers > 1) {
      require(event, servers / 2 + 1, event.time - request->first_sent.time);
    }
    const Ledger::Stay& stay = ledger().stay(event.node);
    const Duration queued(reply.queued_ns());
    const int32_t max_ms = ledger().options().max_queue_ms();
    if (stay.mode != wire::TARGET || queued <= std::chrono::milliseconds(max_ms)) return;
    if (stay.entered.time >= request->first_sent.time) return;
    const std::string actual = fmt::format("TARGET with a queue of {} ms", queued / 1ms);
    violate(event, fmt::format("{} stayed in {}", server_name(event.node), actual),
            {stay.entered, fact(event, "replies to the request that waited")},
            {.actual = actual, .expected = fmt::format("DEGRADED beyond {} ms", max_ms)});
  }

  void require(const TraceEvent& event, size_t needed, Duration within) {
    const auto is_recent = [&](const auto& entry) { return event.time - entry.second <= within; };
    const auto own = last_received_.find(event.node);
    const bool is_isolated = own == last_received_.end() || !is_recent(*own);
    const auto heard = std::count_if(last_received_.begin(), last_received_.end(), is_recent);
    if (!is_isolated && std::cmp_greater_equal(heard, needed)) return;
    const Ledger::Stay& stay = ledger().stay(event.node);
    const std::string truth = fmt::format(
        "{} received a message from another server within {} ms",
        is_isolated ? "it had not" : fmt::format("only {} servers had", heard), within / 1ms);
    violate(event,
            fmt::format("{} was in {}, although {}", server_name(event.node),
                        wire::Mode_Name(stay.mode), truth),
            in_order({stay.entered, fact(event, "serves a request in that mode")}),
            {.actual = wire::Mode_Name(stay.mode),
             .expected = fmt::format("a lower mode without contact among {} servers", needed)});
  }

  std::map<NodeId, Time> last_received_;  // by server, from another server
};

// At the end all servers must be in TARGET; or in DEGRADED, if a server is lost for good. Nothing
// is asked where links are lost for good, since a server may then be unable to reach the leader.
class Recovers final : public LedgerCheck {
 public:
  using LedgerCheck::LedgerCheck;

  EventKinds interests() const override {
    return LedgerCheck::interests()
        .with(EventKind::kFault)
        .with(EventKind::kDiskComplete)
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kCut)
        .with(EventKind::kEnd);
  }

 private:
  // Healing does not shorten a slow sync, so the faults last until the last one completes.
  void follow_end_of_faults(const TraceEvent& event) {
    if (event.kind == EventKind::kHeal) {
      healed_ = fact(event, "the faults are over");
    } else if (event.kind == EventKind::kFault && event.name == "slow_sync") {
      slow_syncs_.emplace(event.node, event.id);
    } else if (event.kind == EventKind::kDiskComplete && healed_ &&
               slow_syncs_.contains({event.node, event.id})) {
      healed_ = fact(event, "the last fault, a slow sync, is over");
    }
  }

  void judge(const TraceEvent& event) override {
    follow_end_of_faults(event);
    if (event.kind == EventKind::kOutside) lost_.insert(event.node);
    if (event.kind == EventKind::kCut) links_are_lost_ = true;
    if (payload_as<wire::ModeChanged>(event) != nullptr) evaluated();
    if (event.kind != EventKind::kEnd || !healed_ || links_are_lost_) return;
    const wire::Options& options = ledger().options();
    const Duration allowed = 1500ms + 20 * ledger().excess_delay() +
                             longest(2 * options.dwell_ms() + 4 * options.probe_ms());
    if (event.value != static_cast<uint64_t>(RunEnd::kCompleted)) return;
    if (event.time - healed_->time < allowed) return;
    const wire::Mode due = lost_.empty() ? wire::TARGET : wire::DEGRADED;
    for (const NodeId server : ledger().servers()) {
      const Ledger::Stay& stay = ledger().stay(server);
      if (lost_.contains(server) || stay.mode >= due) continue;
      // The last operations may have lowered the mode again.
      const bool has_just_dropped = ledger().previous_stay(server).mode > stay.mode &&
                                    event.time - stay.entered.time < allowed;
      if (has_just_dropped) continue;
      return conclude(CheckStatus::kLiveness,
                      fmt::format("{} was still in {} {} ms after the faults", server_name(server),
                                  wire::Mode_Name(stay.mode), (event.time - healed_->time) / 1ms),
                      in_order({stay.entered, *healed_}), event.index,
                      {.actual = wire::Mode_Name(stay.mode), .expected = wire::Mode_Name(due)});
    }
  }

  std::optional<Fact> healed_;
  std::set<std::pair<NodeId, uint64_t>> slow_syncs_;  // by the number of the disk's operation
  std::set<NodeId> lost_;
  bool links_are_lost_ = false;
};

}  // namespace

std::unique_ptr<Checker> make_transitions(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<Transitions>(std::move(name), std::move(ledger));
}

std::unique_ptr<Checker> make_hysteresis(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<Hysteresis>(std::move(name), std::move(ledger));
}

std::unique_ptr<Checker> make_reconciled(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<Reconciled>(std::move(name), std::move(ledger));
}

std::unique_ptr<Checker> make_mode_justified(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<ModeJustified>(std::move(name), std::move(ledger));
}

std::unique_ptr<Checker> make_recovers(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<Recovers>(std::move(name), std::move(ledger));
}

}  // namespace seedbed::modes
