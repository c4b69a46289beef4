// CacheFresh: what gets return, against what the database's disk held.
#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "protocols/outbox/invariants.h"
#include "sim/check/payload.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"

namespace seedbed::outbox {
namespace {

class CacheFresh final : public Checker {
 public:
  CacheFresh(Disks disks, Duration bound)
      : Checker("CacheFresh"), disks_(std::move(disks)), bound_(bound) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kInvoke,
                      EventKind::kReturn);
  }

  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    const auto* payload = payload_if<history::Operation>(event);
    if (payload == nullptr || event.name != kGet) return;
    if (event.kind == EventKind::kInvoke) {
      gets_[event.id] = {.key = payload->key(), .invoked = fact(event, "begins the get")};
      return;
    }
    const auto get = gets_.extract(event.id);
    if (get.empty() || outcome_from(event.value) != Outcome::kOk) return;
    judge(event, get.mapped(), payload->has_output() ? &payload->output() : nullptr);
  }

 private:
  struct PendingGet {
    std::string key;
    Fact invoked;
  };

  void judge(const TraceEvent& event, const PendingGet& get, const std::string* value) {
    evaluated();
    if (disks_->held_since(get.key, value, get.invoked.time - bound_)) return;
    const std::string found = value == nullptr ? "nothing" : in_quotes(*value);
    violate(event,
            fmt::format("a get of {} found {}, which is not what the database held during the get "
                        "or in the {} ms before it",
                        in_quotes(get.key), found, bound_ / 1ms),
            {get.invoked, fact(event, "finds " + found)},
            {.actual = found,
             .expected = fmt::format("a value that is at most {} ms out of date", bound_ / 1ms),
             .keys = {get.key}});
  }

  Disks disks_;
  Duration bound_;
  std::map<uint64_t, PendingGet> gets_;  // by operation
};

}  // namespace

std::unique_ptr<Checker> make_cache_fresh(Disks disks, Duration bound) {
  return std::make_unique<CacheFresh>(std::move(disks), bound);
}

}  // namespace seedbed::outbox
