#include "protocols/primary_backup/invariants_steady.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/check/payload.h"

namespace seedbed::primary_backup {
namespace {

// After healing: an election in the authority, a failed candidacy and a failover.
constexpr Duration kTimeToSteady = 3s;
constexpr int64_t kLeasesToSteady = 5;  // the same, if leases are long
// The service is idle once no replica has applied an entry for this long.
constexpr Duration kTimeToIdle = 1s;
// This many consecutive refused reads or early heartbeats are a finding.
constexpr int kLongestStreak = 8;

class SteadyState final : public Checker {
 public:
  SteadyState(Disks disks, wire::Options options, const SteadyTiming& timing)
      : Checker("SteadyState"),
        disks_(std::move(disks)),
        options_(std::move(options)),
        timing_(timing) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kSend, EventKind::kProbe,
                      EventKind::kHeal, EventKind::kOutside);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::Replicate::Request, wire::Replicate::Response, wire::Install::Request,
                    wire::Read::Response, wire::Write::Response, wire::RoleChanged, wire::Applied,
                    wire::Standing>(topic);
  }

  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (event.kind == EventKind::kStart) {
      replicas_[event.node].first_of_reign.reset();
      replicas_[event.node].followed_epoch = 0;
    }
    if (event.kind == EventKind::kSend) judge_redirects(event);
    if (event.kind == EventKind::kHeal || (event.kind == EventKind::kStart && healed_)) {
      healed_ = event.time;
    } else if (event.kind == EventKind::kOutside) {
      has_lasting_fault_ = true;
    } else if (event.kind == EventKind::kDurable) {
      Index& checkpoint = replicas_[event.node].checkpoint;
      checkpoint = std::max(checkpoint, disks_->state(event.node).applied.index);
    } else if (payload_as<wire::Applied>(event) != nullptr) {
      applied_ = event.time;
    } else if (const auto* request = payload_as<wire::Replicate::Request>(event)) {
      judge_request(event, *request);
    } else if (const auto* standing = payload_as<wire::Standing>(event)) {
      judge_checkpoint(event, standing->id().index());
    } else if (const auto* role = payload_as<wire::RoleChanged>(event)) {
      judge_role(event, *role);
    } else if (const auto* write = payload_as<wire::Write::Response>(event)) {
      judge_write(event, *write);
    } else if (is_steady(event)) {
      judge_steady(event);
    }
  }

 private:
  struct Observed {
    std::optional<Index> first_of_reign;  // set while it is primary
    Index checkpoint = 0;                 // the greatest index of a state that its disk has had
    Time last_request{};                  // from a primary
    int early_heartbeats = 0;             // in a row
    int refused_reads = 0;                // in a row
    uint64_t followed_epoch = 0;          // of the last request that it accepted as a backup
    NodeId followed{};                    // the sender of that request
    std::optional<Fact> wrong_redirect;   // since then
  };

  bool is_steady(const TraceEvent& event) const {
    const Duration failover =
        std::max<Duration>(kTimeToSteady, kLeasesToSteady * options_.lease_ms() * 1ms);
    return healed_ && !has_lasting_fault_ && event.time - *healed_ > failover + timing_.extra_time;
  }
  bool is_idle(const TraceEvent& event) const {
    return is_steady(event) && event.time - applied_ > kTimeToIdle + timing_.extra_time;
  }

  void judge_request(const TraceEvent& event, const wire::Replicate::Request& request) {
    if (request.entries_size() > options_.entries_per_message()) {
      fail(event, fmt::format("sends {} entries in one message", request.entries_size()),
           fmt::format("at most {}", options_.entries_per_message()));
    }
    const Index last = request.prev().index() + static_cast<Index>(request.entries_size());
    const Index settled =
        std::max<Index>(request.commit(), replicas_[event.node].first_of_reign.value_or(last));
    if (last > settled + static_cast<Index>(options_.max_in_flight())) {
      fail(event, fmt::format("has {} writes in flight", last - settled),
           fmt::format("at most {}", options_.max_in_flight()));
    }
    Observed& backup = replicas_[event.peer];
    const Duration gap = event.time - std::exchange(backup.last_request, event.time);
    const bool is_early =
        is_idle(event) && request.entries().empty() && gap < options_.heartbeat_ms() * 1ms / 2;
    backup.early_heartbeats = is_early ? backup.early_heartbeats + 1 : 0;
    if (backup.early_heartbeats < kLongestStreak) return;
    fail(event,
         fmt::format("keeps sending heartbeats to n{}, {} ms apart", number(event.peer), gap / 1ms),
         fmt::format("one every {} ms from an idle primary", options_.heartbeat_ms()));
  }

  // Between two requests that it accepts in one epoch, a backup knows its primary.
  void judge_redirects(const TraceEvent& event) {
    Observed& backup = replicas_[event.node];
    const auto note = [&](const auto* response) {
      if (response == nullptr || response->reply() != wire::REPLY_NOT_PRIMARY ||
          response->primary() == number(backup.followed)) {
        return;
      }
      backup.wrong_redirect = fact(event, "turns a client away without naming its primary");
    };
    note(payload_as<wire::Write::Response>(event));
    note(payload_as<wire::Read::Response>(event));
    const auto* answer = payload_as<wire::Replicate::Response>(event);
    if (answer == nullptr || !answer->accepted()) return;
    const std::optional<Fact> wrong = std::exchange(backup.wrong_redirect, std::nullopt);
    backup.followed = event.peer;
    if (std::exchange(backup.followed_epoch, answer->epoch()) != answer->epoch() || !wrong) return;
    const std::string actual = fmt::format("n{} {}", number(event.node), wrong->text);
    const std::string expected = fmt::format("a redirect to n{}", number(event.peer));
    violate(event, fmt::format("{}; expected {}", actual, expected),
            {*wrong, fact(event, "still follows that primary")},
            {.actual = actual, .expected = expected});
  }

  void judge_role(const TraceEvent& event, const wire::RoleChanged& role) {
    replicas_[event.node].first_of_reign =
        role.primary() ? std::optional(disks_->last(event.node).index + 1) : std::nullopt;
    if (role.primary() || !is_steady(event)) return;
    fail_to_be_steady(event,
                      fmt::format("steps down from epoch {}, {} ms after the last fault",
                                  role.epoch(), (event.time - *healed_) / 1ms),
                      "that a healthy primary stays");
  }

  void judge_write(const TraceEvent& event, const wire::Write::Response& write) {
    if (write.reply() != wire::REPLY_UNKNOWN || !replicas_[event.node].first_of_reign) return;
    fail(event, "answers that the outcome of a write is unknown",
         "its result, from a replica that is still primary");
  }

  void judge_checkpoint(const TraceEvent& event, Index applied) {
    evaluated();
    const Index checkpoint = replicas_[event.node].checkpoint;
    if (!is_idle(event) || applied < checkpoint + static_cast<Index>(options_.checkpoint_every()))
      return;
    fail(event,
         fmt::format("is idle at entry {} with a checkpoint of entry {}", applied, checkpoint),
         fmt::format("a checkpoint every {} entries", options_.checkpoint_every()));
  }

  void judge_steady(const TraceEvent& event) {
    if (const auto* read = payload_as<wire::Read::Response>(event)) {
      if (options_.reads() == wire::PRIMARY) return;
      int& refused = replicas_[event.node].refused_reads;
      refused = read->reply() == wire::REPLY_DONE ? 0 : refused + 1;
      if (refused < kLongestStreak) return;
      fail_to_be_steady(event, fmt::format("refuses {} reads in a row without faults", refused),
                        "that every replica answers");
    } else if (payload_as<wire::Install::Request>(event) != nullptr && is_idle(event)) {
      fail_to_be_steady(
          event,
          fmt::format("sends a snapshot to n{} while the service is idle", number(event.peer)),
          "that the backup has caught up");
    }
  }

  void fail_to_be_steady(const TraceEvent& event, const std::string& action,
                         const std::string& expected) {
    fail(event, action, expected,
         timing_.has_fitting_timeouts ? CheckStatus::kViolation : CheckStatus::kLiveness);
  }

  void fail(const TraceEvent& event, const std::string& action, const std::string& expected,
            CheckStatus status = CheckStatus::kViolation) {
    const std::string actual = fmt::format("n{} {}", number(event.node), action);
    conclude(status, fmt::format("{}; expected {}", actual, expected), {fact(event, action)},
             event.index, {.actual = actual, .expected = expected});
  }

  Disks disks_;
  wire::Options options_;
  SteadyTiming timing_;
  std::optional<Time> healed_;  // or the latest restart after that
  bool has_lasting_fault_ = false;
  Time applied_{};  // when a replica last applied an entry
  std::map<NodeId, Observed> replicas_;
};

}  // namespace

std::unique_ptr<Checker> make_steady_state(Disks disks, const wire::Options& options,
                                           const SteadyTiming& timing) {
  return std::make_unique<SteadyState>(std::move(disks), options, timing);
}

}  // namespace seedbed::primary_backup
