#include "protocols/dynamo/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>

#include "protocols/dynamo/checks/checks.h"
#include "protocols/dynamo/client.h"
#include "protocols/dynamo/server.h"
#include "protocols/dynamo/spec_workloads.h"
#include "protocols/dynamo/words.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::dynamo {
namespace {

std::vector<OptionSpec> option_specs() {
  return {
      {"n", "N: replicas of each key", 1, 16, 3},
      {"r", "R: responses that a read needs", 1, 16, 2},
      {"w", "W: durable copies that a write needs", 1, 16, 2},
      {"strict", "only a key's owners count for R and W; otherwise fallbacks stand in"},
      {"mixed_quorums", "each request has its own n, r and w, and is sloppy or strict"},
      {"conflicts", "what a replica does with concurrent writes"},
      {"carts", "how clients represent a cart"},
      {"virtual_nodes", "tokens of each server on the ring", 1, 256, 8},
      {"joining", "servers that start outside the ring, and join it", 0, 1000},
      {"leaving", "servers that leave the ring", 0, 1000},
      {"churn_ms", "the time within which they join and leave, in milliseconds", 1, 600'000, 2000},
      {"timeout_ms", "timeout of a call between servers, in milliseconds", 10, 60'000, 150},
      {"gossip_ms", "time between two rounds of gossip, in milliseconds", 1, 60'000, 200},
      {"handoff_ms", "time between two attempts at handoff, in milliseconds", 1, 60'000, 200},
      {"anti_entropy_ms", "time between two Merkle tree exchanges, in milliseconds", 1, 60'000,
       300},
      {"reap_ms", "time between two removals of tombstones, in milliseconds; 0: never", 0, 60'000,
       250},
      {"checkpoint_every", "log records between two checkpoints", 1, 1'000'000, 100},
      {"full_transfers", "a former owner hands a key to all owners, even if it has hints for it"},
      {"depart_ms", "time between two attempts to depart for good, in milliseconds; 0: never", 0,
       60'000},
      {"max_fallbacks", "servers after a key's owners that may stand in for them", 1, 1000, 8},
      {"visible_losses_only", "a write lost to a timestamp is reported only if a read misses it"},
  };
}

const wire::Options& options_in(const Setup& setup) { return setup.options_as<wire::Options>(); }

const run::Scenario& scenario_in(const Setup& setup) {
  return setup.scenario != nullptr ? *setup.scenario : default_scenario();
}

Cluster cluster_of(const Setup& setup) {
  return {.servers = setup.servers,
          .options = options_in(setup),
          .zones = static_cast<uint32_t>(VALUE_OR_DEFAULT(scenario_in(setup), zones))};
}

Values values_of(const Setup& setup) {
  if (setup.workload == "key_value" || setup.workload == "lookup") return Values::kPlain;
  const bool has_carts = setup.workload == "carts" || setup.workload == "shared_cart";
  return has_carts && options_in(setup).carts() == wire::UNION ? Values::kUnionCarts
                                                               : Values::kCrdt;
}

size_t servers_needed(const wire::Options& options) {
  return static_cast<size_t>(options.n()) + options.joining() + options.leaving();
}

std::optional<Objection> objection_to(const Setup& setup) {
  const wire::Options& options = options_in(setup);
  if (options.r() > options.n()) {
    return Objection{"options.r", fmt::format("R = {} exceeds N = {}", options.r(), options.n())};
  }
  if (options.w() > options.n()) {
    return Objection{"options.w", fmt::format("W = {} exceeds N = {}", options.w(), options.n())};
  }
  if (setup.servers.size() < servers_needed(options)) {
    return Objection{"servers",
                     fmt::format("N = {}, with {} joining and {} leaving, needs {} servers, not {}",
                                 options.n(), options.joining(), options.leaving(),
                                 servers_needed(options), setup.servers.size())};
  }
  if (options.conflicts() == wire::LAST_WRITER && values_of(setup) == Values::kCrdt) {
    return Objection{"options.conflicts",
                     "CRDT values merge only if replicas keep SIBLINGS; for a cart whose last "
                     "writer wins, set options.carts = UNION"};
  }
  return std::nullopt;
}

// True if an operator may remove servers. A swarm does so unless a dose leaves the fault out.
bool may_remove_servers(const run::Scenario& scenario) {
  bool is_left_out = false;
  for (const run::Dose& dose : scenario.faults().dose()) {
    if (dose.fault() != "remove_server") continue;
    if (VALUE_OR_DEFAULT(dose, slots) > 0) return true;
    is_left_out = true;
  }
  return !is_left_out && (scenario.swarm() || scenario.swarm_all());
}

// Any number of servers may be down for a while. One may be lost for good if every quorum can do
// without it or replace it, if clients have the time to find that out, and if tombstones are kept:
// their removal needs all servers that have not departed.
Tolerance tolerance_of(const Setup& setup) {
  const wire::Options& options = options_in(setup);
  const bool has_fallback = !options.strict() && setup.servers.size() > servers_needed(options) &&
                            !may_remove_servers(scenario_in(setup));
  const Duration client_timeout = std::chrono::milliseconds(options.timeout_ms()) * kClientTimeouts;
  const bool spares_one = (has_fallback || std::max(options.r(), options.w()) < options.n()) &&
                          !options.mixed_quorums() && options.reap_ms() == 0 &&
                          setup.liveness_bound >= 4 * client_timeout;
  return {.servers_down = static_cast<uint32_t>(setup.servers.size()),
          .servers_lost = spares_one ? 1 : 0,
          .survives_power_loss = true,
          .clock_drift_ppm = 100'000,
          .clock_error = std::chrono::hours(24)};
}

std::shared_ptr<TrueHistory> history_of(const Setup& setup) {
  return setup.views->get<TrueHistory>(cluster_of(setup));
}

// `only`: the check runs only with this way to resolve conflicts.
CheckSpec check_spec(const std::string& name, std::string promise, MakeCheck* make,
                     Evidence evidence = Evidence::kWorld,
                     std::optional<wire::Conflicts> only = std::nullopt) {
  return {name, std::move(promise), evidence,
          [name, make, only](const Setup& setup) -> std::unique_ptr<Checker> {
            if (only && *only != options_in(setup).conflicts()) return nullptr;
            const run::Clocks& clocks = scenario_in(setup).clocks();
            auto checker =
                make(name, {.history = history_of(setup),
                            .values = values_of(setup),
                            .max_clock_offset = std::chrono::milliseconds(clocks.max_offset_ms()),
                            .max_drift_ppm = clocks.max_drift_ppm()});
            if (make == make_converged) return metered(std::move(checker), *setup.views);
            return checker;
          }};
}

// The first check that fails names the verdict, so causes come before their consequences.
std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs{
      check_spec("FailedWritesAbsent", "a write that is reported as failed is never stored",
                 make_failed_writes_absent),
      check_spec("VersionsAsWritten", "each write becomes one version, which never changes",
                 make_versions_as_written),
      check_spec("UniqueDots", "D5: no two writes of a key have the same dot", make_unique_dots),
      check_spec("PreferenceLists", "D1: a request goes to distinct owners, or their fallbacks",
                 make_preference_lists),
      check_spec("WriteQuorum", "an acknowledged write is on W disks", make_write_quorum),
      check_spec("HandoffSafe", "D6: a server deletes a hint or a moved key only after its handoff",
                 make_handoff_safe),
      check_spec("NoWriteLost", "D3: a write is replaced only by writes that follow it",
                 make_no_write_lost),
      check_spec("NoFalseSiblings", "D4: siblings are concurrent", make_no_false_siblings),
      check_spec("DeletedStaysDeleted", "D8: no deleted value outlives its tombstone",
                 make_deleted_stays_deleted),
      check_spec("ExactContexts", "a version's context has exactly the writes that it follows",
                 make_exact_contexts, Evidence::kWorld, wire::SIBLINGS),
      check_spec("LaterWriteWins", "a write has a later timestamp than those stored before it",
                 make_later_write_wins, Evidence::kWorld, wire::LAST_WRITER),
      check_spec("ReadQuorum", "a read merges what the disks of R servers hold", make_read_quorum),
      check_spec("FreshReads", "D7: with R + W > N, a read has all writes acknowledged before it",
                 make_fresh_reads, Evidence::kClients),
      check_spec("MonotonicReads", "with R + W > N, a read has what earlier reads returned",
                 make_monotonic_reads, Evidence::kClients),
      check_spec("ClientsMerge", "a result or an update merges all siblings, and is written once",
                 make_clients_merge, Evidence::kClients),
      check_spec("ReadRepair", "a read repairs the owners that it finds stale", make_read_repair),
      check_spec("Converged", "D2: after the faults, exactly a key's owners hold it, and agree",
                 make_converged),
      check_spec("StoresApplied", "a replica stores the writes, repairs and handoffs that it gets",
                 make_stores_applied),
      check_spec("AllOwnersAsked", "a request goes to all N replicas, not only to its quorum",
                 make_all_owners_asked),
      check_spec("FencesComplete", "fences cover every server and every message with versions",
                 make_fences_complete),
      {"CheckpointOK", "a checkpoint holds the state that the records before it produce",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<storage::CheckpointOk<TrueHistory>>(
             history_of(setup), [](const TrueHistory& history) { return history.records(); });
       }},
      recovery_check(),
      standard_check("Progress")};
  add_assumption(specs, Assumption::kDisksKeep);
  add_assumption(specs, Assumption::kClocksAgree, {"ReadRepair", "AllOwnersAsked"});
  return specs;
}

std::vector<ProbeSpec> probes() {
  return {
      {"dynamo.stale_read", "a read missed a write that was acknowledged before it began"},
      {"dynamo.siblings_read", "a read returned several values"},
      {"DYN-W3", "a read returned a write that had ended without a quorum"},
      {"dynamo.hint_stored", "a fallback stored a write for an owner"},
      {"dynamo.hint_delivered", "a fallback handed a write to its owner, and deleted it"},
      {"dynamo.fallback_coordinated", "a server that does not own the key coordinated a write"},
      {"dynamo.read_repair", "a read sent newer versions to a stale owner"},
      {"dynamo.anti_entropy", "Merkle trees differed, and an object was sent"},
      {"dynamo.joined", "a server joined the ring"},
      {"dynamo.left", "a server left the ring"},
      {"dynamo.departed", "a server outside the ring had handed off all objects, and departed"},
      {"dynamo.reaped_without_departed", "tombstones were removed without a departed server"},
      {"dynamo.read_after_move", "a read had to return a write that other owners had acknowledged"},
      {"dynamo.key_moved", "a server handed a key to all its owners, and deleted it"},
      {"dynamo.tombstone_reaped", "a server began to remove tombstones that all had certified"},
      {"dynamo.fenced", "a server rejected versions that were read before a removal of tombstones"},
      {"dynamo.duplicate_put", "a put arrived twice, or after a later one of its client"},
      {"dynamo.recovered", "a server recovered its state from its disk"},
      {"dynamo.refused_to_start", "a server found its log damaged, and did not start"},
  };
}

// A replica syncs before it answers. A client waits for several timeouts at a silent server.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "timeout_ms",
                                      .value_ms = options.timeout_ms(),
                                      .round_trips = 2,
                                      .syncs = 2,
                                      .expiries = kClientTimeouts}});
}

std::vector<ContinuationSpec> continuations() {
  return {{"Converged",
           "the timers of handoff and anti-entropy (options.handoff_ms, anti_entropy_ms)", "Store"},
          {"Converged", "the timer that removes tombstones (options.reap_ms)", "Certify"}};
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "dynamo",
                    .summary = "leaderless key-value store: sloppy quorums and siblings"};
  spec.ends_by_progress = true;
  spec.continuations = continuations();
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.own_workloads = own_workloads();
  spec.workloads = {"key_value", "lookup", "carts", "objects", "shared_cart"};
  spec.survives = tolerance_of;
  spec.needs_server = [](const Setup& setup, NodeId) {
    return setup.servers.size() <= servers_needed(options_in(setup));
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    const Rules rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
    return std::make_unique<Server>(env, cluster_of(setup), rules);
  };
  spec.orders = {"add_server", "remove_server"};
  spec.make_client = [](Env& env, const Setup& setup) {
    return make_client(env, setup.servers, options_in(setup), values_of(setup));
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"NoFalseSiblings", "FreshReads", "Converged"}, ""},
      {Guarantee::kIsolation, {}, "concurrent writes become siblings, and are not isolated"},
      {Guarantee::kDurability, {"WriteQuorum", "HandoffSafe", "NoWriteLost"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.make_coverage = [](const Setup& setup, std::function<void(std::string_view)> reached) {
    return make_read_probes(history_of(setup), std::move(reached));
  };
  spec.weaknesses = {
      {"DYN-W1", "a read misses an unacknowledged write that an earlier read returned"},
      {"DYN-W2", "with sloppy quorums, a read is stale although R + W > N"},
      {"DYN-W4", "where the last writer wins, one of two concurrent writes is lost"},
      {"DYN-W5", "where the last writer wins, skewed clocks let an earlier write win"},
  };
  spec.content = content;
  return spec;
}

}  // namespace seedbed::dynamo
