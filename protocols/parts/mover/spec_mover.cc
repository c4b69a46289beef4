#include "protocols/parts/mover/spec_mover.h"

#include <utility>

#include "protocols/parts/mover/words.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec_group.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::mover {
namespace {

// Causes come before their effects, since the first check that fails names the verdict.
std::vector<CheckSpec> checks_of_moves(const Layout& layout) {
  const auto check = [watch = layout.watch](std::string name, std::string promise, auto make) {
    return CheckSpec{std::move(name), std::move(promise), Evidence::kWorld,
                     [watch, make](const Setup& setup) { return make(ledger_of(setup, watch)); }};
  };
  return {
      check("FollowsModel", "stores and routing change as a second statement of their rules says",
            make_follows_model),
      check("SourceIntact", "L7: a store gives up its copy only after the move is decided",
            make_source_intact),
      check("OneOwner", "L3: each key has one owner, which pauses writes only for a cutover",
            make_one_owner),
      check("Verified", "L6: verification passes exactly if both stores are equal at its cut",
            make_verified),
      check("NoLostWrite", "L1: every acknowledged write is at its key's owner, also after a move",
            make_no_lost_write),
      check("DeletedStaysDeleted", "L2: a move does not bring back a deleted key",
            make_deleted_stays_deleted),
      check("FinalState", "L5: after a move, each key is at its owner and nowhere else",
            make_final_state),
      check("ExecutedOnce", "a write that is retried across a move is executed at most once",
            make_executed_once),
      check("FollowsOptions",
            "a move keeps the operator's limits, and is rolled back only for cause",
            make_follows_options),
  };
}

std::vector<CheckSpec> checks_of_liveness(const Layout& layout, const Leads& leads) {
  const auto completes = [watch = layout.watch, schedule = layout.schedule,
                          leads](const Setup& setup) {
    const LedgerPtr ledger = ledger_of(setup, watch);
    return excuse_unreachable_leader(make_completes(ledger, schedule(setup)), ledger, leads,
                                     Stall::kOfMoves);
  };
  const auto progress = [watch = layout.watch, leads](const Setup& setup, const MakeChecker& make) {
    return excuse_unreachable_leader(make(), ledger_of(setup, watch), leads, Stall::kOfClients);
  };
  std::vector<CheckSpec> checks{
      {"Completes", "once the faults are over, every change is completed or rolled back",
       Evidence::kWorld, completes},
      standard_check("Progress", progress),
      {"Retired", "a store is shut down once it has handed over all its keys, and no earlier",
       Evidence::kWorld, [watch = layout.watch](const Setup& setup) {
         return make_retired(ledger_of(setup, watch), setup.servers);
       }}};
  add_assumption(checks, Assumption::kServersUp);
  return checks;
}

std::vector<CheckSpec> checks_within_stores(const Layout& layout, const Leads& leads) {
  std::vector<CheckSpec> checks = embedded_checks(layout.embedded_kinds, layout.embedded);
  for (CheckSpec& check : checks) {
    if (check.name != "ReplicasAgree") continue;
    check.make = [make = check.make, watch = layout.watch, leads](const Setup& setup) {
      std::unique_ptr<Checker> inner = make(setup);
      if (inner == nullptr) return inner;
      return excuse_unreachable_leader(std::move(inner), ledger_of(setup, watch), leads,
                                       Stall::kOfBackups);
    };
  }
  return checks;
}

std::vector<ProbeSpec> probes_of_moves() {
  return {
      {"config:mover.switched", "a move committed, and the routing changed"},
      {"config:mover.resumed", "a new leader of the configuration group took over a move"},
      {"config:mover.resumed_while_fenced", "a new leader took over a move in its cutover"},
      {"config:mover.resumed_after_commit", "a new leader took over a move in its switch"},
      {"config:mover.abdicated", "the coordinator handed over because a store was silent"},
      {"config:mover.aborted", "the operator aborted a move"},
      {"config:mover.row_damaged", "the copy damaged a row, as options.damaged_moves asks"},
      {"config:mover.verification_failed", "a move was rolled back because the digests differed"},
      {"config:mover.too_many_changes", "a move was rolled back because the source's log was full"},
      {"config:mover.pause_too_long", "a move was rolled back because its cutover took too long"},
      {"mover.redirected", "a store refused a key that had moved or was fenced"},
  };
}

using EventText = std::function<std::string(const TraceEvent& event)>;

// Asks `first` and then `second` about the event without its component.
EventText either(const EventText& first, const EventText& second, bool names_component) {
  return [=](const TraceEvent& event) {
    const TraceEvent own = without_component(event);
    std::string text = first(own);
    if (!text.empty()) return text;
    text = second(own);
    if (text.empty() || !names_component) return text;
    return std::string(event.name.substr(0, event.name.size() - own.name.size())) + text;
  };
}

}  // namespace

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  constexpr int64_t kBillion = 1'000'000'000;
  const MoveOptions move;
  return {
      {"replicas", "servers in each store and in the configuration group", 1, 9, 3},
      {"interval_ms", "how long the operator waits before each change, in ms", 0, kHourMs, 1000},
      {"chunk_rows", "rows in one batch from the source to the target, at most", 1, 100'000,
       static_cast<int64_t>(move.chunk_rows)},
      {"throttle_ms", "pause after each chunk of the copy, in ms", 0, kHourMs, 5},
      {"max_captured", "changes that the source logs before it cancels a move", 1, kBillion,
       static_cast<int64_t>(move.max_captured)},
      {"max_pause_ms", "a cutover that takes longer is rolled back, in ms", 1, kHourMs,
       move.max_pause / 1ms},
      {"roll_back_after", "the phase after which the operator aborts the first move"},
      {"damaged_moves", "moves up to this number damage rows, to test verification", 0, 1000},
      {"crash_after_record", "the coordinator crashes after this record of its log; 0: never", 0,
       kBillion},
      {"snapshot_entries", "log entries between two snapshots", 1, kBillion, 100},
  };
}

raft::GroupOptions group_of(const Setup& setup, std::vector<NodeId> members,
                            int32_t snapshot_entries) {
  raft::GroupOptions group =
      raft::group_options(setup, std::move(members), replicated::election_timeout_for(setup));
  group.snapshot_entries = static_cast<uint64_t>(snapshot_entries);
  return group;
}

std::vector<NodeId> config_members(const Setup& setup, int32_t replicas) {
  return {setup.servers.begin(), setup.servers.begin() + replicas};
}

LedgerPtr ledger_of(const Setup& setup, const std::function<Watched(const Setup&)>& watch) {
  return setup.views->get<Ledger>(std::function<Watched()>([&] {
    Watched watched = watch(setup);
    watched.extra_time = 40 * excess_delay(setup);
    return watched;
  }));
}

void describe(ProtocolSpec& spec, const Layout& layout, const std::vector<CheckSpec>& own) {
  spec.workloads = {"register", "lookup", "append"};
  spec.leads = [leads = spec.leads](const TraceEvent& event) {
    return leads(without_component(event));
  };
  spec.checks = join_checks({own,
                             checks_of_moves(layout),
                             {standard_check("Linearizable")},
                             checks_of_liveness(layout, spec.leads)});
  add_assumption(spec.checks, Assumption::kDisksKeep);
  // A bug in a store is reported before its symptoms.
  spec.checks = join_checks({checks_within_stores(layout, spec.leads), spec.checks});
  spec.guarantees = {
      {Guarantee::kCoherence, {"Coherent", "OneOwner", "Verified", "FinalState"}, ""},
      {Guarantee::kIsolation, {"Linearizable"}, ""},
      {Guarantee::kDurability, {"NoLostWrite", "DeletedStaysDeleted", "SourceIntact"}, ""}};
  spec.probes = probes_of_moves();
  spec.weaknesses = {{std::string(kUnreachableLeader),
                      "a leader that keeps its majority, but has lost other links for good, blocks "
                      "those who cannot reach it",
                      std::nullopt}};
  // Roles go by the position of a server.
  spec.needs_server = [](const Setup&, NodeId) { return true; };
  spec.content = either(content, spec.content, /*names_component=*/false);
  spec.caption = either(caption, spec.caption, /*names_component=*/true);
}

}  // namespace seedbed::mover
