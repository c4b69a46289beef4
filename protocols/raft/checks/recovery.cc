// LogRecovered (§3.8): a server starts with exactly the term, vote and log that are on its disk.
#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/raft/checks/invariants.h"
#include "sim/check/payload.h"
#include "sim/world/state_report.pb.h"

namespace seedbed::raft {
namespace {

// The server describes what its core holds after recovery. The other checks compare the disk with
// what servers have sent, so a field that is lost on the way back from the disk shows only here.
class LogRecovered final : public Checker {
 public:
  explicit LogRecovered(std::shared_ptr<ServerLogs> logs)
      : Checker("LogRecovered"), logs_(std::move(logs)) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kDurable);
  }
  bool needs(Topic topic) const override { return is_about<world::StateReport>(topic); }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kDurable) return logs_->follow(event);
    const auto* report = payload_as<world::StateReport>(event);
    if (report == nullptr || !report->recovered() || report->state() != "log") return;
    evaluated();
    for (const auto& field : report->field()) {
      const std::optional<uint64_t> stored = on_disk(logs_->at(event.node), field.name());
      if (!stored || field.value() == fmt::to_string(*stored)) continue;
      violate(event,
              fmt::format("n{} restarted with {} as its {}, but its disk holds {}",
                          number(event.node), field.value(), field.name(), *stored),
              {fact(event, fmt::format("its disk holds {} as the {}", *stored, field.name())),
               fact(event, fmt::format("recovers {} as its {}", field.value(), field.name()))},
              {.actual = fmt::format("the {} is {}", field.name(), field.value()),
               .expected = fmt::format("{}, as on the disk", *stored)});
    }
  }

 private:
  static std::optional<uint64_t> on_disk(const WalFollower& disk, std::string_view field) {
    if (field == "term") return number(disk.hard_state().term);
    if (field == "vote") return number(disk.hard_state().voted_for.value_or(NodeId{}));
    if (field == "last log index") return disk.last().index;
    if (field == "last log term") return number(disk.last().term);
    if (field == "log base index") return disk.base().index;
    if (field == "log base term") return number(disk.base().term);
    if (field == "snapshot index") return disk.snapshot().index;
    if (field == "snapshot term") return number(disk.snapshot().term);
    return std::nullopt;
  }

  std::shared_ptr<ServerLogs> logs_;
};

}  // namespace

std::unique_ptr<Checker> make_log_recovered(std::shared_ptr<ServerLogs> logs) {
  return std::make_unique<LogRecovered>(std::move(logs));
}

}  // namespace seedbed::raft
