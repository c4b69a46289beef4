// What the specs of systems on this part have in common: options, checks, probes and words.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "protocols/parts/mover/checks/invariants.h"
#include "protocols/parts/mover/coordinator.h"
#include "sim/run/components/embedded.h"
#include "sim/run/progress/timing.h"
#include "sim/run/protocol.h"

namespace seedbed::mover {

// A system's Options message has a field for each of these.
std::vector<OptionSpec> option_specs();

// A group of a replicated::StateMachine.
raft::GroupOptions group_of(const Setup& setup, std::vector<NodeId> members,
                            int32_t snapshot_entries);
// The members of the configuration group: the first servers.
std::vector<NodeId> config_members(const Setup& setup, int32_t replicas);

template <class Options>
MoveOptions move_options(const Options& options, const Rules& rules = Rules()) {
  using std::chrono::milliseconds;
  return {.chunk_rows = static_cast<uint64_t>(options.chunk_rows()),
          .throttle = milliseconds(options.throttle_ms()),
          .max_captured = static_cast<uint64_t>(options.max_captured()),
          .max_pause = milliseconds(options.max_pause_ms()),
          .roll_back_after = static_cast<Phase>(options.roll_back_after()),
          .damaged_moves = static_cast<uint64_t>(options.damaged_moves()),
          .rules = rules};
}

// All but `ring`, `changes`, `plan` and `connect`.
template <class Options>
CoordinatorOptions coordinator_options(const Setup& setup, const MoveOptions& move) {
  using std::chrono::milliseconds;
  const auto& options = setup.options_as<Options>();
  CoordinatorOptions all;
  all.group =
      group_of(setup, config_members(setup, options.replicas()), options.snapshot_entries());
  all.interval = milliseconds(options.interval_ms());
  all.move = move;
  all.crash_after_record = static_cast<uint64_t>(options.crash_after_record());
  return all;
}

// A cutover fences the source, drains it and logs the switch, or else is rolled back.
template <class Options>
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<Options>();
  return first_unfit_timeout(setup, {{.option = "max_pause_ms",
                                      .value_ms = options.max_pause_ms(),
                                      .round_trips = 12,
                                      .syncs = 6}});
}

// A system as its checks see it.
struct Layout {
  std::function<Watched(const Setup& setup)> watch;
  std::function<Schedule(const Setup& setup)> schedule;
  EmbeddedOf embedded;                    // the stores and the configuration group
  std::vector<CheckSpec> embedded_kinds;  // all checks that one of them may have
};

// The ledger that the checks of a run share.
LedgerPtr ledger_of(const Setup& setup, const std::function<Watched(const Setup&)>& watch);

// Sets the workloads, checks, guarantees, probes and words of `spec`. `own` are checks of the
// system. `content`, `caption` and `leads` must be set before, for events without their component.
void describe(ProtocolSpec& spec, const Layout& layout, const std::vector<CheckSpec>& own = {});

}  // namespace seedbed::mover
