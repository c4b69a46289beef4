// Coherent: replicas that have applied the same entries have the same state.
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/primary_backup/convert.h"
#include "protocols/primary_backup/invariants.h"
#include "protocols/primary_backup/primary_backup.pb.h"
#include "protocols/primary_backup/store.h"
#include "protocols/raft/checks/divergence.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/coherence.h"
#include "sim/core/hash_map.h"

namespace seedbed::primary_backup {
namespace {

// A log is a single source.
void applied_views(const TraceEvent& event, ReplicaViews* to) {
  const auto* applied = payload_as<wire::Applied>(event);
  if (applied == nullptr) return;
  to->push_back({.version = {{0, applied->id().index()}}, .value = applied->state_hash()});
}

// Remembers from which state, and by which entry, each state was first reached. A state can then be
// rebuilt from its hash, also if it has passed through checkpoints and snapshots.
class StateLineage {
 public:
  explicit StateLineage(Disks disks) : disks_(std::move(disks)) {}

  std::optional<raft::HashedState> follow(const TraceEvent& event) {
    disks_->follow(event);
    if (const auto* restored = payload_as<wire::Restored>(event)) {
      current_[event.node] = restored->state_hash();
      steps_.try_emplace(restored->state_hash(), std::nullopt);
    }
    const auto* applied = payload_as<wire::Applied>(event);
    if (applied == nullptr) return std::nullopt;
    const uint64_t before = std::exchange(current_[event.node], applied->state_hash());
    steps_.try_emplace(before, std::nullopt);
    steps_.try_emplace(applied->state_hash(), Step{before, from_wire(applied->id())});
    return raft::HashedState{.index = applied->id().index(), .hash = applied->state_hash()};
  }

  bool rebuild(const raft::HashedState& state, StateFields& fields) const {
    std::vector<EntryId> path;
    for (auto step = steps_.at(state.hash); step; step = steps_.at(step->before)) {
      path.push_back(step->entry);
    }
    Store store{Rules()};
    for (auto id = path.rbegin(); id != path.rend(); ++id) {
      const std::optional<Command> command = decode_command(disks_->command_of(*id));
      if (!command) return false;
      store.apply({.index = store.applied().index + 1, .epoch = id->epoch}, *command);
    }
    if (store.hash() != state.hash) return false;
    store.describe(fields);
    return true;
  }

 private:
  struct Step {
    uint64_t before = 0;  // the hash of a state that was seen earlier, so there are no cycles
    EntryId entry;
  };

  Disks disks_;
  HashMap<NodeId, uint64_t> current_;
  HashMap<uint64_t, std::optional<Step>> steps_;  // by hash; nothing: no entry led to the state
};

}  // namespace

std::unique_ptr<Checker> make_coherent(Disks disks) {
  const auto lineage = std::make_shared<StateLineage>(std::move(disks));
  return raft::name_differing_key(
      std::make_unique<CoherenceChecker>("Coherent", Coherence{.views = applied_views}),
      {.follow = [lineage](const TraceEvent& event) { return lineage->follow(event); },
       .rebuild = [lineage](const raft::HashedState& state,
                            StateFields& fields) { return lineage->rebuild(state, fields); }});
}

}  // namespace seedbed::primary_backup
