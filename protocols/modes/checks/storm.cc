// The check RetryStormEnds, and the classifier of MODE-W1.
//
// A request is wasted if it waits in the queue for longer than its client does. A retry storm is a
// time without faults in which a server executes only wasted requests, and most of them are
// repeats. Plain overload, by first attempts, is not a finding.
#include <fmt/format.h>

#include <chrono>
#include <map>
#include <set>

#include "protocols/modes/checks/checks.h"
#include "sim/check/facts.h"
#include "sim/check/payload.h"
#include "sim/check/text.h"

namespace seedbed::modes {
namespace {

constexpr Duration kLongestStorm = 4s;
// A budget allows each client a burst of retries, which may take a while to work off. A storm goes
// on beyond twice that burst.
constexpr uint64_t kRepeatsPerClient = uint64_t{2} * kBurstOfRetries;

class RetryStormEnds final : public LedgerCheck {
 public:
  using LedgerCheck::LedgerCheck;

  EventKinds interests() const override {
    return LedgerCheck::interests()
        .with(EventKind::kFaultBegin)
        .with(EventKind::kFaultEnd)
        .with(EventKind::kHeal);
  }
  bool outlasted_faults() const { return outlasted_faults_; }

 private:
  struct Overload {
    Fact began;
    uint64_t wasted = 0;
    uint64_t repeats = 0;
    std::set<NodeId> clients;
  };

  void judge(const TraceEvent& event) override {
    if (event.kind == EventKind::kHeal) healed_ = true;
    if (event.kind == EventKind::kFaultBegin) faults_.insert(event.id);
    if (event.kind == EventKind::kFaultEnd) {
      faults_.erase(event.id);
      last_fault_ = fact(event, fmt::format("the last fault ends: {}", event.name));
      overloads_.clear();
    }
    const auto* reply = payload_as<wire::Execute::Response>(event);
    if (reply == nullptr || outlasted_faults_) return;
    evaluated();
    if (reply->status() != wire::SERVED && reply->status() != wire::UNCONFIRMED) return;
    const bool is_repeat = !executed_.emplace(event.peer, reply->sequence()).second;
    const std::chrono::milliseconds timeout(ledger().options().client_timeout_ms());
    if (!faults_.empty() || Duration(reply->queued_ns()) < timeout) {
      overloads_.erase(event.node);
      return;
    }
    Overload& overload = overloads_[event.node];
    if (overload.wasted++ == 0) overload.began = fact(event, "answers after its client's timeout");
    overload.repeats += is_repeat ? 1 : 0;
    overload.clients.insert(event.peer);
    if (event.time - overload.began.time < kLongestStorm) return;
    if (overload.repeats <= kRepeatsPerClient * overload.clients.size()) return;
    if (2 * overload.repeats > overload.wasted) report(event, overload);
  }

  void report(const TraceEvent& event, const Overload& overload) {
    outlasted_faults_ = healed_;
    std::string message = fmt::format(
        "for {} s without a fault, {} answered only requests whose clients had timed out; {} of "
        "those {} were retries",
        (event.time - overload.began.time) / 1s, server_name(event.node), overload.repeats,
        overload.wasted);
    std::vector<Fact> facts =
        in_order({last_fault_, overload.began, fact(event, "still answers too late")});
    Contrast contrast{.actual = "an overload that retries sustain",
                      .expected = fmt::format("a timely answer within {} s", kLongestStorm / 1s)};
    if (ledger().options().unlimited_retries()) {
      excuse_by(std::string(kRetryStorm), CheckStatus::kLiveness, std::move(message),
                std::move(facts), event.index, std::move(contrast));
    } else {
      conclude(CheckStatus::kLiveness, std::move(message), std::move(facts), event.index,
               std::move(contrast));
    }
  }

  std::set<uint64_t> faults_;  // that last at this moment
  Fact last_fault_;
  std::set<RequestId> executed_;
  std::map<NodeId, Overload> overloads_;
  bool healed_ = false;
  bool outlasted_faults_ = false;
};

class UnlessRetryStorm final : public Checker {
 public:
  UnlessRetryStorm(std::unique_ptr<Checker> progress, std::shared_ptr<Ledger> ledger)
      : Checker(progress->name()), progress_(std::move(progress)), storm_("", std::move(ledger)) {}

  EventKinds interests() const override {
    EventKinds kinds = progress_->interests();
    for (int number = 1; number < kEventKinds; ++number) {
      const auto kind = static_cast<EventKind>(number);
      if (storm_.interests().contains(kind)) kinds = kinds.with(kind);
    }
    return kinds;
  }
  bool needs(Topic topic) const override { return storm_.needs(topic); }

  void on_event(const TraceEvent& event) override {
    if (progress_->interests().contains(event.kind)) progress_->on_event(event);
    if (storm_.interests().contains(event.kind)) storm_.on_event(event);
  }

  void finish() override {
    progress_->finish();
    CheckResult found = progress_->result();
    evaluated(found.evaluated);
    if (found.status == CheckStatus::kPass) return;
    if (found.status == CheckStatus::kLiveness && storm_.outlasted_faults() &&
        storm_.result().status == CheckStatus::kExpectedWeakness) {
      excuse_by(std::string(kRetryStorm), found.status, found.message + ", during a retry storm",
                std::move(found.facts), found.event, std::move(found.contrast));
    } else {
      conclude(found.status, std::move(found.message), std::move(found.facts), found.event,
               std::move(found.contrast));
    }
  }

 private:
  std::unique_ptr<Checker> progress_;
  RetryStormEnds storm_;
};

}  // namespace

std::unique_ptr<Checker> excuse_retry_storm(std::unique_ptr<Checker> progress,
                                            std::shared_ptr<Ledger> ledger) {
  return std::make_unique<UnlessRetryStorm>(std::move(progress), std::move(ledger));
}

std::unique_ptr<Checker> make_retry_storm_ends(std::string name, std::shared_ptr<Ledger> ledger) {
  return std::make_unique<RetryStormEnds>(std::move(name), std::move(ledger));
}

}  // namespace seedbed::modes
