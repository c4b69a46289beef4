// Finishes: nothing that stands in the logs is left undone.
#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "protocols/calvin/checks/invariants.h"
#include "protocols/calvin/checks/reports.h"
#include "sim/core/limits.h"

namespace seedbed::calvin {
namespace {

using Kind = Report::Kind;

constexpr Duration kTimeToExecute = std::chrono::seconds(1);
constexpr uint32_t kStarves = 6;  // restarts

class Finishes final : public ReportChecker {
 public:
  explicit Finishes(ReportsPtr reports) : ReportChecker("Finishes", std::move(reports)) {}

  EventKinds interests() const override {
    return ReportChecker::interests()
        .with(EventKind::kCrash)
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kEnd);
  }

  void on_event(const TraceEvent& event) override {
    ReportChecker::on_event(event);
    switch (event.kind) {
      case EventKind::kStart: up_.insert(event.node); break;
      case EventKind::kCrash: up_.erase(event.node); break;
      case EventKind::kOutside: outside_.insert(event.node); break;
      case EventKind::kHeal: healed_ = true; break;
      case EventKind::kEnd:
        end_ = event;
        end_.name = end_.bytes = {};
        end_.payload = nullptr;
        break;
      default: break;
    }
  }

  void finish() override {
    const bool quiet = healed_ && end_.value == static_cast<uint64_t>(RunEnd::kCompleted);
    if (!quiet) {
      return conclude(CheckStatus::kInconclusive, "the run ended before its faults were healed");
    }
    for (uint32_t number = 0; number < order().layout().partitions(); ++number) {
      const Epoch due = order().last_change(Partition{number}, end_.time - kTimeToExecute);
      for (const NodeId server : order().layout().members(Partition{number})) {
        if (up_.contains(server) && !outside_.contains(server)) look(server, due);
      }
    }
    for (const Placed& placed : order().transactions()) look(placed.id, placed.request.name);
  }

 private:
  void judge(const Report& report) override {
    const bool comes_to = report.kind == Kind::kBegan || report.kind == Kind::kCompleted;
    if (comes_to) epochs_[report.event.node] = report.epoch;
  }

  void look(NodeId server, Epoch due) {
    evaluated();
    if (epochs_[server] >= due) return;
    conclude(CheckStatus::kLiveness,
             fmt::format("n{} has executed the logs up to epoch {}, and they go on to {}",
                         number(server), epochs_[server], due),
             {{end_.index, end_.time, server,
               fmt::format("has executed epoch {} at the end", epochs_[server])}},
             end_.index,
             {.actual = fmt::format("epoch {}", epochs_[server]),
              .expected = fmt::format("epoch {}, where the logs end", due)});
  }

  void look(const TxnId& id, const RequestName& name) {
    if (name.restarts < kStarves) return;
    excuse_by("CAL-W2", CheckStatus::kLiveness,
              fmt::format("operation {} of c{} was put in order {} times, for others changed each "
                          "time what its keys depend on",
                          name.number, name.client, name.restarts + 1),
              {fact(end_, fmt::format("it came last at {}", to_string(id)))}, end_.index);
  }

  std::set<NodeId> up_;
  std::set<NodeId> outside_;  // of those that are healed
  bool healed_ = false;
  TraceEvent end_;
  std::map<NodeId, Epoch> epochs_;  // through there, by its own word
};

}  // namespace

std::unique_ptr<Checker> make_finishes(ReportsPtr reports) {
  return std::make_unique<Finishes>(std::move(reports));
}

}  // namespace seedbed::calvin
