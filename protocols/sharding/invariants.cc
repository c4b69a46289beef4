#include "protocols/sharding/invariants.h"

#include <fmt/format.h>

#include <utility>

#include "protocols/parts/mover/words.h"
#include "protocols/raft/checks/settled.h"

namespace seedbed::sharding {
namespace {

class ShardView final : public mover::TableView {
 public:
  ShardView(const std::vector<NodeId>& members, movable::Ranges owned)
      : TableView(std::move(owned)), log_(members) {}

  bool needs(Topic topic) const override { return raft::SettledLog::needs(topic); }
  void follow(const TraceEvent& event, const Applied& applied) override {
    log_.follow(event);
    while (const std::optional<std::string_view> command = log_.next_view())
      apply(*command, applied);
  }

 private:
  raft::SettledLog log_;
};

class MinimalMovement final : public mover::LedgerCheck {
 public:
  explicit MinimalMovement(mover::LedgerPtr ledger)
      : LedgerCheck("MinimalMovement", std::move(ledger)) {}

  void on_record(const TraceEvent& event, const mover::Decision& decision) override {
    evaluated();
    if (std::holds_alternative<mover::Plan>(decision)) judge_plan(event);
    if (const auto* begin = std::get_if<mover::Begin>(&decision)) judge_move(event, *begin);
  }

 private:
  const mover::Routing& routing() const { return ledger().config().routing(); }

  void judge_plan(const TraceEvent& event) {
    for (const ring::Move& move : ring::moves(routing().ring, routing().next)) {
      const mover::Route route{.source = move.from.front(), .target = move.to.front()};
      if (!routing().next.contains(route.source) || !routing().ring.contains(route.target))
        continue;
      return violate(event,
                     fmt::format("the next ring moves {} from {} to {}, although neither shard is "
                                 "added or removed",
                                 mover::in_words(routing().ranges_of(route)), name_of(route.source),
                                 name_of(route.target)),
                     {ledger().last_record()},
                     {.actual = "keys move between two shards that stay",
                      .expected = "they move only to an added shard, or from a removed one"});
    }
  }

  // Computes the ranges without ring::moves(), which the coordinator uses.
  void judge_move(const TraceEvent& event, const mover::Begin& begin) {
    movable::Ranges due;
    for (const ring::Range& before : routing().ring.ranges()) {
      if (routing().ring.owner(before.last) == begin.route.source) due.push_back(before);
    }
    movable::Ranges gained;
    for (const ring::Range& after : routing().next.ranges()) {
      if (routing().next.owner(after.last) == begin.route.target) gained.push_back(after);
    }
    due = movable::common(movable::joined(due, {}), movable::joined(gained, {}));
    if (begin.ranges == due) return;
    violate(
        event,
        fmt::format("a move takes {} from {} to {}, but the owner of {} changes that way",
                    mover::in_words(begin.ranges), name_of(begin.route.source),
                    name_of(begin.route.target), mover::in_words(due)),
        {ledger().last_record()},
        {.actual = "a move of " + mover::in_words(begin.ranges), .expected = mover::in_words(due)});
  }

  const std::string& name_of(mover::StoreId shard) const { return ledger().store(shard).name; }
};

}  // namespace

std::unique_ptr<mover::StoreView> make_shard_view(const std::vector<NodeId>& members,
                                                  movable::Ranges owned) {
  return std::make_unique<ShardView>(members, std::move(owned));
}

std::unique_ptr<Checker> make_minimal_movement(mover::LedgerPtr ledger) {
  return std::make_unique<MinimalMovement>(std::move(ledger));
}

}  // namespace seedbed::sharding
