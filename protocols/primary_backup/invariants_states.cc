// ReplicaPrefix, AppliedAtomic, ExactlyOnce: logs, and what they make.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "protocols/primary_backup/convert.h"
#include "protocols/primary_backup/invariants.h"
#include "sim/check/payload.h"
#include "sim/core/hash_map.h"

namespace seedbed::primary_backup {
namespace {

class ReplicaPrefix final : public Checker {
 public:
  explicit ReplicaPrefix(Disks disks) : Checker("ReplicaPrefix"), disks_(std::move(disks)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart);
  }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    evaluated(disks_->compared() - compared_);
    compared_ = disks_->compared();
    if (disks_->contradiction().empty()) return;
    violate(event, disks_->contradiction(), disks_->contradicting(),
            {.actual = "two entries of one place and epoch",
             .expected = "one: the primary of an epoch assigns each index once"});
  }

 private:
  Disks disks_;
  uint64_t compared_ = 0;
};

class AppliedAtomic final : public Checker {
 public:
  explicit AppliedAtomic(Disks disks) : Checker("AppliedAtomic"), disks_(std::move(disks)) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kStart, EventKind::kProbe);
  }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    if (const auto* applied = payload_as<wire::Applied>(event)) {
      judge(event, from_wire(applied->id()), applied->state_hash(), "computed");
    } else if (const auto* restored = payload_as<wire::Restored>(event)) {
      judge(event, from_wire(restored->id()), restored->state_hash(), "restored");
    } else if (const auto* standing = payload_as<wire::Standing>(event)) {
      judge(event, from_wire(standing->id()), standing->state_hash(), "holds");
    } else if (event.kind == EventKind::kDurable) {
      const StateOnDisk state = disks_->state(event.node);
      uint64_t& seen = seen_[event.node];
      if (state.number == 0 || state.number == seen) return;
      seen = state.number;
      judge(event, state.applied, state.hash, "wrote to its disk");
    }
  }

 private:
  struct First {
    uint64_t hash = 0;
    Fact fact;
  };

  // Whoever is first says what the state behind an entry is.
  void judge(const TraceEvent& event, const EntryId& id, uint64_t hash, std::string_view verb) {
    if (id.index == 0) return;
    evaluated();
    const auto [place, fresh] =
        states_.try_emplace({id.index, id.epoch}, First{.hash = hash, .fact = {}});
    First& first = place->second;
    if (fresh) first.fact = fact(event, fmt::format("has applied all through {}", id.index));
    if (first.hash == hash) return;
    violate(
        event,
        fmt::format("n{} {} a state for entry {} of epoch {} that differs from the state that n{} "
                    "had after that entry",
                    number(event.node), verb, id.index, number(id.epoch), number(first.fact.node)),
        {first.fact, fact(event, fmt::format("{} another state for entry {}", verb, id.index))},
        {.actual = in_words(hash, id.index),
         .expected = fmt::format("the data after entry {}: data and applied index change together",
                                 id.index)});
  }

  // It may be the state behind another entry.
  std::string in_words(uint64_t hash, Index index) const {
    for (const auto& [id, first] : states_) {
      if (first.hash != hash) continue;
      return fmt::format("the data after entry {}, with {} as the applied index", id.first, index);
    }
    return fmt::format("data that no other replica had, with {} as the applied index", index);
  }

  Disks disks_;
  std::map<std::pair<Index, Epoch>, First> states_;
  HashMap<NodeId, uint64_t> seen_;
};

class ExactlyOnce final : public Checker {
 public:
  explicit ExactlyOnce(bool one_history) : Checker("ExactlyOnce"), one_history_(one_history) {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override {
    // A state that replaces another may go back behind what was executed.
    if (payload_as<wire::Restored>(event) != nullptr) executed_[event.node].clear();
    const auto* applied = payload_as<wire::Applied>(event);
    if (applied == nullptr || !applied->executed()) return;
    evaluated();
    const uint64_t operation = operation_key(applied->client(), applied->sequence());
    const Execution execution{
        .at = from_wire(applied->id()),
        .fact = fact(event, fmt::format("executes it at {}", applied->id().index()))};
    const auto [own, fresh] = executed_[event.node].try_emplace(operation, execution);
    const auto [any, first] = by_anybody_.try_emplace(operation, execution);
    const bool elsewhere = one_history_ && any->second.at != execution.at;
    if (fresh && !elsewhere) return;
    violate(event,
            fmt::format("n{} executed operation {} of client {} again", number(event.node),
                        applied->sequence(), applied->client()),
            {fresh ? any->second.fact : own->second.fact, execution.fact},
            {.actual = fmt::format("it is executed at entry {} and at entry {}",
                                   fresh ? any->second.at.index : own->second.at.index,
                                   execution.at.index),
             .expected = "the second time it is answered from the table, and changes nothing"});
  }

 private:
  struct Execution {
    EntryId at;
    Fact fact;
  };

  bool one_history_;
  HashMap<NodeId, HashMap<uint64_t, Execution>> executed_;
  HashMap<uint64_t, Execution> by_anybody_;
};

}  // namespace

std::unique_ptr<Checker> make_replica_prefix(Disks disks) {
  return std::make_unique<ReplicaPrefix>(std::move(disks));
}
std::unique_ptr<Checker> make_applied_atomic(Disks disks) {
  return std::make_unique<AppliedAtomic>(std::move(disks));
}
std::unique_ptr<Checker> make_exactly_once(bool one_history) {
  return std::make_unique<ExactlyOnce>(one_history);
}

std::optional<std::string> digest_of(const TraceEvent& event) {
  wire::EntryId id;
  uint64_t hash = 0;
  if (const auto* applied = payload_as<wire::Applied>(event)) {
    id = applied->id();
    hash = applied->state_hash();
  } else if (const auto* restored = payload_as<wire::Restored>(event)) {
    id = restored->id();
    hash = restored->state_hash();
  } else if (const auto* standing = payload_as<wire::Standing>(event)) {
    id = standing->id();
    hash = standing->state_hash();
  } else {
    return std::nullopt;
  }
  return fmt::format("index {} epoch {} state {:016x}", id.index(), id.epoch(), hash);
}

}  // namespace seedbed::primary_backup
