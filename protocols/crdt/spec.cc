#include "protocols/crdt/spec.h"

#include <fmt/format.h>

#include <chrono>

#include "protocols/crdt/checks/carts.h"
#include "protocols/crdt/checks/event_order.h"
#include "protocols/crdt/checks/invariants.h"
#include "protocols/crdt/checks/last_writer.h"
#include "protocols/crdt/checks/names.h"
#include "protocols/crdt/checks/possible_reads.h"
#include "protocols/crdt/checks/traffic.h"
#include "protocols/crdt/client.h"
#include "protocols/crdt/core/mutants.h"
#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/replica.h"
#include "protocols/crdt/words.h"
#include "sim/check/replicas/convergence.h"

namespace seedbed::crdt {
namespace {

const wire::Options& default_options() {
  static const wire::Options options = [] {
    wire::Options defaults;
    defaults.set_gossip_interval_ms(50);
    defaults.set_most_kept(256);
    return defaults;
  }();
  return options;
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup, Version version) {
  const auto& options = setup.options_as<wire::Options>();
  return std::make_unique<Replica>(
      env, ReplicaOptions{
               .replicas = setup.servers,
               .gossip_interval = std::chrono::milliseconds(options.gossip_interval_ms()),
               .synchronisation = options.synchronisation(),
               .most_kept = static_cast<size_t>(std::max(0, options.most_kept())),
               .clocks = options.clocks(),
               .keeps_name = options.keeps_name(),
               .version = version,
               .rules = Rules(find_mutant(setup.mutant).value_or(Mutant::kNone), env.self())});
}

Shown shown_of(const Setup& setup) { return setup.views->get<ShownStates>(); }
DisksPtr disks_of(const Setup& setup) { return setup.views->get<Disks>(); }
History history_of(const Setup& setup) { return setup.views->get<TrueHistory>(); }

std::unique_ptr<Checker> converged(const Setup& setup) {
  auto checker = std::make_unique<ConvergenceChecker>(
      "Converged",
      [shown = shown_of(setup)](const TraceEvent& event) { return digest_of(shown.get(), event); });
  if (!setup.options_as<wire::Options>().keeps_name()) return checker;
  return std::make_unique<NamesGivenTwice>(std::move(checker));
}

std::unique_ptr<Checker> carts_as_left(const Setup& setup, CartsAsLeft::Word word) {
  if (setup.workload != "carts") return nullptr;
  return std::make_unique<CartsAsLeft>(word, shown_of(setup), history_of(setup));
}

// Of what some scenarios ask for.
std::vector<CheckSpec> checks_of_options() {
  return {
      {"ClocksTellOrder",
       "of two updates, their vector clocks say exactly whether one happened before the other",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!setup.options_as<wire::Options>().clocks()) return nullptr;
         return std::make_unique<ClocksTellOrder>(setup.views->get<HappenedBefore>());
       }},
      {"ConflictsAreReal", "a replica reports a conflict exactly if two updates are concurrent",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!setup.options_as<wire::Options>().clocks()) return nullptr;
         return std::make_unique<ConflictsAreReal>(setup.views->get<HappenedBefore>());
       }},
      {"LatestWriteWins",
       "of two concurrent writes of a cart, the later one has the later time stamp",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.options_as<wire::Options>().carts() != wire::LAST_WRITER ||
             setup.workload != "carts") {
           return nullptr;
         }
         return std::make_unique<LatestWriteWins>(history_of(setup));
       }},
      {"NothingLost", "what a device has put into a cart is there, whoever else changed it",
       Evidence::kWorld,
       [](const Setup& setup) { return carts_as_left(setup, CartsAsLeft::Word::kPutIn); }},
      {"NothingComesBack", "what a device has taken out of a cart is gone, whoever else changed it",
       Evidence::kWorld,
       [](const Setup& setup) { return carts_as_left(setup, CartsAsLeft::Word::kTakenOut); }},
      {"ToldOnlyNews", "no replica is sent an update that it has acknowledged", Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         // Whoever tells all there is, tells no updates.
         const bool tells_all =
             setup.options_as<wire::Options>().synchronisation() == wire::WHOLE_STATE ||
             !setup.start_version.empty();
         if (tells_all) return nullptr;
         return std::make_unique<ToldOnlyNews>();
       }},
      {"OrderedOnce", "nothing in a cart is ordered twice", Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.workload != "carts") return nullptr;
         return std::make_unique<OrderedOnce>(history_of(setup), disks_of(setup));
       }},
  };
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs{
      {"AsHistorySays",
       "an object has the value that follows from the updates its replica has seen",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<AsHistorySays>(shown_of(setup), history_of(setup));
       }},
      {"Causal", "a replica that has an update has all its causal predecessors", Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<Causal>(shown_of(setup), history_of(setup));
       }},
      {"Coherent",
       "replicas that have seen the same updates hold the same, and none forgets while it is up",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<CoherenceChecker>(
             "Coherent",
             Coherence{.views = [shown = shown_of(setup)](
                                    const TraceEvent& event,
                                    ReplicaViews* to) { views_of(shown.get(), event, to); },
                       .sources_are_replicas = true});
       }},
      {"UpdatesDurable", "a replica shows its own updates only once they are on its disk",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<UpdatesDurable>(shown_of(setup), history_of(setup),
                                                 disks_of(setup));
       }},
      {"ConfirmedKept", "a replica keeps the updates that it has acknowledged to others",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<ConfirmedKept>(shown_of(setup), history_of(setup));
       }},
      {"RequestsOnce", "a request that arrives twice is carried out once", Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<RequestsOnce>(history_of(setup), disks_of(setup));
       }},
      {"ReadsAreHeld", "a read returns a value that some replica had between call and return",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         // A cart that is one value has another key there.
         if (setup.options_as<wire::Options>().carts() != wire::BY_ARTICLE) return nullptr;
         return std::make_unique<ReadsAreHeld>(shown_of(setup));
       }},
      {"ReadsArePossible", "a read finds nothing that no client has asked for", Evidence::kClients,
       [](const Setup&) { return std::make_unique<ReadsArePossible>(); }},
      {"NoUpdateLost", "no acknowledged update is lost", Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<NoUpdateLost>(history_of(setup), disks_of(setup));
       }},
      {"Converged", "once the faults are over, all replicas converge to the same state",
       Evidence::kWorld, converged},
  };
  for (CheckSpec& spec : checks_of_options()) specs.push_back(std::move(spec));
  for (CheckSpec& spec : specs) {
    if (spec.name != "Converged") spec.assumes.push_back(Assumption::kDisksKeep);
  }
  return specs;
}

std::vector<ProbeSpec> probes() {
  return {
      {"crdt.recovered", "a replica found its state on its disk"},
      {"crdt.refused_to_start", "a replica found its log damaged, and did not start"},
      {"crdt.checkpoint", "a replica replaced its log by a checkpoint"},
      {"crdt.saved_several_at_once", "group commit: one disk write covered several updates"},
      {"crdt.request_came_again", "a request arrived twice, or after a later one"},
      {"crdt.heard_version_1", "a replica of version 2 heard from one of version 1"},
      {"crdt.replica_retired", "updates were no longer kept for a replica that was taken out"},
      {"crdt.took_new_name", "a replica that had been taken out came back under another name"},
      {"crdt.update_came_early", "an update waited for others that its maker had seen"},
      {"crdt.told_summary", "a replica had been away for so long that its updates were not kept"},
      {"crdt.told_objects", "two replicas exchanged the objects in which they differed"},
      {"crdt.objects_changed_meanwhile", "they had changed again before the exchange was over"},
  };
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "crdt",
                    .summary = "sets, maps, registers and counters that merge (CRDT)"};
  spec.default_options = &default_options();
  spec.workloads = {"objects", "editing", "carts"};
  spec.survives = [](const Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size()),
                     .survives_power_loss = true,
                     .clock_drift_ppm = 1'000'000,
                     .clock_error = std::chrono::hours(24)};
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    return make_process(env, setup, Version::k2);
  };
  spec.earlier = {
      {"1", "gossip sends the full state, not what the other lacks",
       [](Env& env, const Setup& setup) { return make_process(env, setup, Version::k1); }}};
  spec.orders = {"remove_server"};
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<ObjectClient>(env, setup.servers,
                                          setup.options_as<wire::Options>().carts());
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"AsHistorySays", "Coherent", "Causal", "Converged"}, ""},
      {Guarantee::kIsolation, {}, "concurrent operations merge, and are not isolated"},
      {Guarantee::kDurability, {"UpdatesDurable", "NoUpdateLost"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {
      {"CRDT-A1",
       "a replica that has lost its disk and keeps its name never agrees with the others",
       std::nullopt},
      {"CRDT-W1",
       "of two values written at the same time, the last writer's stays, and the other is lost",
       std::nullopt},
      {"CRDT-W2", "an article that was removed reappears, as another device had not heard of that",
       std::nullopt},
      {"CRDT-W5", "with skewed clocks, an earlier write beats a later one that had not seen it",
       std::nullopt},
  };
  spec.caption = caption;
  spec.content = content;
  return spec;
}

}  // namespace seedbed::crdt
