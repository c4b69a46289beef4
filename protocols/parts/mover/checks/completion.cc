// The liveness of moves.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/parts/mover/checks/invariants.h"
#include "protocols/parts/mover/words.h"
#include "sim/check/facts.h"

namespace seedbed::mover {
namespace {

// One step may have to wait for an election in the configuration group, and a failover in a store.
constexpr Duration kLongestStep = 3s;
// Without faults, damage and writes, nothing explains a rollback. This many in a row are a loop.
constexpr int kRollbackLoop = 3;

class Completes final : public LedgerCheck {
 public:
  Completes(LedgerPtr ledger, Schedule schedule)
      : LedgerCheck("Completes", std::move(ledger)), schedule_(std::move(schedule)) {}

  EventKinds interests() const override {
    return LedgerCheck::interests()
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kEnd);
  }
  void on_event(const TraceEvent& event) override {
    LedgerCheck::on_event(event);
    if (event.kind == EventKind::kHeal) healed_ = event.time;
    if (event.kind == EventKind::kOutside) std::erase(schedule_.clients, event.node);
    if (event.kind == EventKind::kEnd) judge_end(event);
  }

  void on_record(const TraceEvent& event, const Decision& decision) override {
    evaluated();
    progressed_ = event.time;
    if (std::holds_alternative<Begin>(decision)) is_undisturbed_ = healed_.has_value();
    const auto* enter = std::get_if<Enter>(&decision);
    if (enter != nullptr && enter->phase == Phase::kSwitch) rollbacks_ = 0;
    if (enter == nullptr || enter->phase != Phase::kRollback) return;
    if (!is_undisturbed_ || ledger().is_damaged() || ++rollbacks_ < kRollbackLoop) return;
    fail(event,
         fmt::format("{} moves in a row were rolled back, although faults and writes were over",
                     rollbacks_));
  }
  void on_stage(const TraceEvent& event, StoreId) override { progressed_ = event.time; }
  void on_load(const TraceEvent& event, StoreId) override { progressed_ = event.time; }
  void on_write(const TraceEvent&, StoreId, const Execution&) override { is_undisturbed_ = false; }

 private:
  // How long the options tell the coordinator to wait before its next step.
  Duration planned_pause() const {
    const Config& config = ledger().config();
    if (config.routing().next.empty()) return schedule_.interval;
    const auto& options = ledger().watched().options;
    if (config.move().phase == Phase::kCopy) return options.throttle;
    return config.move().phase == Phase::kVerify ? options.soak : Duration::zero();
  }

  void judge_end(const TraceEvent& end) {
    evaluated();
    const Config& config = ledger().config();
    if (!healed_ || config.changes() == schedule_.changes) return;
    const Duration stalled = end.time - std::max(*healed_, progressed_);
    const Duration allowed = planned_pause() + kLongestStep + ledger().watched().extra_time;
    if (stalled <= allowed) return;
    fail(end, fmt::format(
                  "change {} of {} has made no progress for {} ms after healing, in the phase {}, "
                  "where a step may take {} ms",
                  config.changes() + 1, schedule_.changes, stalled / 1ms,
                  to_string(config.move().phase), allowed / 1ms));
  }

  void fail(const TraceEvent& event, std::string message) {
    // If lost links leave no working set of servers, the run gives up on all clients.
    if (schedule_.clients.empty()) return;
    std::vector<Fact> facts{ledger().last_record()};
    if (const Move& move = ledger().config().move(); move.id > 0) {
      facts.push_back(ledger().store(move.route.source).changed);
      facts.push_back(ledger().store(move.route.target).changed);
    }
    conclude(
        CheckStatus::kLiveness, std::move(message), in_order(std::move(facts)), event.index,
        {.actual = "an unfinished change", .expected = "its completion or rollback after healing"});
  }

  Schedule schedule_;  // without the clients that are cut off for good
  std::optional<Time> healed_;
  Time progressed_{};
  bool is_undisturbed_ = false;  // the latest move began after healing, and has seen no write
  int rollbacks_ = 0;            // of undisturbed moves, since the last commit
};

}  // namespace

std::unique_ptr<Checker> make_completes(LedgerPtr ledger, Schedule schedule) {
  return std::make_unique<Completes>(std::move(ledger), std::move(schedule));
}

}  // namespace seedbed::mover
