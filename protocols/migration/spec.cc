#include "protocols/migration/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/migration/client_dual.h"
#include "protocols/migration/invariants.h"
#include "protocols/migration/migration.pb.h"
#include "protocols/migration/raft_target.h"
#include "protocols/migration/source_host.h"
#include "protocols/migration/spec_stores.h"
#include "protocols/parts/mover/client.h"
#include "protocols/parts/mover/spec_mover.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/primary_backup/spec.h"
#include "protocols/primary_backup/spec_options.h"
#include "protocols/raft/spec.h"
#include "sim/core/join.h"
#include "sim/run/components/composed_protocol.h"
#include "sim/run/options.h"
#include "sim/run/standard_checks.h"

namespace seedbed::migration {
namespace {

std::vector<OptionSpec> option_specs() {
  std::vector<OptionSpec> options = mover::option_specs();
  options.push_back({"target", "the kind of store to which the data moves"});
  options.push_back({"try_again", "the operator starts the migration again after aborting it"});
  options.push_back({"dual_writes", "clients write to both stores; replay only repairs the rest"});
  options.push_back({"shadow_reads", "clients repeat reads at the target, and report differences"});
  options.push_back({"soak_ms", "time between catch-up and verification, in ms", 0, 3'600'000});
  options.push_back({"shut_down_source", "the source is stopped after the migration"});
  options.push_back({"page_rows", "rows in one page of a scan of raft, at most", 1, 100'000,
                     static_cast<int64_t>(RaftTargetOptions().page_rows)});
  return options;
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

std::optional<Objection> objects_to(const Setup& setup) {
  const int32_t replicas = options_of(setup).replicas();
  if (std::cmp_greater_equal(setup.servers.size(), 2 * replicas)) return std::nullopt;
  return Objection{
      "options.replicas",
      fmt::format("options.replicas = {} needs at least {} servers, for the source and "
                  "its authority, but there are {}",
                  replicas, 2 * replicas, setup.servers.size())};
}

const Stores& stores_of(const Setup& setup) { return *setup.views->get<Stores>(setup); }

std::vector<NodeId> config_members(const Setup& setup) {
  return mover::config_members(setup, options_of(setup).replicas());
}

// A migration is a change between two rings of one member each.
ring::Ring ring_of(mover::StoreId store) { return {{{.id = store}}, /*virtual_nodes=*/1}; }

mover::Schedule schedule(const Setup& setup) {
  return {.changes = options_of(setup).try_again() ? 2U : 1U,
          .interval = std::chrono::milliseconds(options_of(setup).interval_ms()),
          .clients = setup.clients};
}

mover::Rules rules_of_moves(const Setup& setup) {
  return mover::Rules(
      find_planted(mutants_of_moves(), setup.mutant).value_or(mover::Mutant::kNone));
}

mover::MoveOptions options_of_moves(const Setup& setup) {
  mover::MoveOptions move = mover::move_options(options_of(setup), rules_of_moves(setup));
  move.dual_writes = options_of(setup).dual_writes();
  move.soak = std::chrono::milliseconds(options_of(setup).soak_ms());
  return move;
}

bool is_among(const std::vector<NodeId>& servers, NodeId node) {
  return std::find(servers.begin(), servers.end(), node) != servers.end();
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const Stores& stores = stores_of(setup);
  std::vector<std::pair<std::string, ProcessFactory>> components;
  for (const mover::StoreId id : {kSource, kTarget}) {
    const Embedded system = stores[id].system();
    if (!is_among(system.setup.servers, env.self())) continue;
    components.emplace_back(system.name,
                            [&store = stores[id]](Env& own) { return store.make_process(own); });
  }
  if (is_among(config_members(setup), env.self())) {
    auto options = mover::coordinator_options<wire::Options>(setup, options_of_moves(setup));
    options.ring = ring_of(kSource);
    options.changes = schedule(setup).changes;
    options.plan = [](Env&, const mover::Config&) { return ring_of(kTarget); };
    options.connect = [&env, &stores](mover::StoreId id) {
      return stores[id].make_managed(env.component(stores[id].system().name));
    };
    components.emplace_back(mover::kConfigComponent, [options](Env& own) {
      return std::make_unique<mover::Coordinator>(own, options);
    });
  }
  std::unique_ptr<Process> host = host_components(env, std::move(components));
  const bool runs_source = is_among(stores[kSource].system().setup.servers, env.self());
  if (!runs_source || !options_of(setup).shut_down_source()) return host;
  return make_source_host(env, std::move(host), config_members(setup), rules_of(setup));
}

std::unique_ptr<Client> make_client(Env& env, const Setup& setup) {
  const auto connect = [&env, &stores = stores_of(setup), options = options_of(setup),
                        coordinators = config_members(setup),
                        rules = rules_of(setup)](mover::StoreId id) -> std::unique_ptr<Client> {
    Env& own = env.component(stores[id].system().name);
    std::unique_ptr<Client> client = stores[id].make_client(own);
    if (id == kTarget || !(options.dual_writes() || options.shadow_reads())) return client;
    Env& target = env.component(stores[kTarget].system().name);
    return std::make_unique<DualClient>(
        env, DualClientOptions{.client = std::move(client),
                               .source = stores[kSource].make_managed(own),
                               .target = stores[kTarget].make_managed(target),
                               .coordinators = coordinators,
                               .dual_writes = options.dual_writes(),
                               .shadow_reads = options.shadow_reads(),
                               .rules = rules});
  };
  return std::make_unique<mover::Router>(
      env, mover::RoutingCache(env.component(mover::kConfigComponent), config_members(setup)),
      connect, rules_of_moves(setup));
}

Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(options_of(setup).replicas() - 1) / 2,
          .survives_power_loss = true,
          .clock_drift_ppm = primary_backup::default_options().drift_ppm(),
          .clock_error = 24h};
}

mover::Watched watch(const Setup& setup) {
  mover::Watched watched{.config_members = config_members(setup),
                         .ring = ring_of(kSource),
                         .stores = {},
                         .options = options_of_moves(setup),
                         .retires_stores = options_of(setup).shut_down_source()};
  for (const mover::StoreId id : {kSource, kTarget}) {
    const Store& store = stores_of(setup)[id];
    watched.stores.push_back({.name = store.system().name, .view = store.make_view()});
  }
  return watched;
}

std::vector<Embedded> systems_of(const Setup& setup) {
  return {stores_of(setup)[kSource].system(),
          stores_of(setup)[kTarget].system(),
          {std::string(mover::kConfigComponent),
           {.servers = config_members(setup)},
           &replicated::state_machine_checks()}};
}

std::string part(const Setup& setup, NodeId server) {
  if (is_among(config_members(setup), server)) return "coordinator";
  std::vector<std::string> names;
  for (const Embedded& system : systems_of(setup)) {
    if (is_among(system.setup.servers, server)) names.push_back(system.name);
  }
  return names.empty() ? "idle" : join_with(names, ", ");
}

std::vector<CheckSpec> checks_of_clients() {
  return {
      {"DualWrites", "the target keeps the row of a dual write until a later one replaces it",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!options_of(setup).dual_writes()) return nullptr;
         return make_dual_writes(mover::ledger_of(setup, watch));
       }},
      {"ShadowReads", "a shadow read reports a wrong row of the target, and never mere lag",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!options_of(setup).shadow_reads()) return nullptr;
         return make_shadow_reads(mover::ledger_of(setup, watch));
       }},
  };
}

void add_probes(ProtocolSpec& spec) {
  const std::vector<ProbeSpec> own{
      {"migration.dual_write_confirmed", "a client wrote to both stores, and told the source so"},
      {"migration.dual_write_failed", "a client left its write to the target to replay"},
      {"migration.shadow_read_equal", "a shadow read found the same row in both stores"},
      {"config:mover.shadow_mismatch", "a move was rolled back because of a shadow read"},
      {"source:mover.store_stopped", "a server shut down its part of the source"},
  };
  spec.probes.insert(spec.probes.end(), own.begin(), own.end());
}

void add_words(ProtocolSpec& spec) {
  const ProtocolSpec first = primary_backup::spec();
  const ProtocolSpec second = raft::spec();
  spec.content = first.content;  // which also knows Raft's messages
  spec.caption = [first = first.caption, second = second.caption](const TraceEvent& event) {
    const std::string text = first(event);
    return text.empty() ? second(event) : text;
  };
  spec.leads = [first = first.leads, second = second.leads](const TraceEvent& event) {
    const std::optional<bool> leads = first(event);
    return leads ? leads : second(event);
  };
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "migration",
                    .summary = "moves a live store to another one, without downtime"};
  spec.ends_by_progress = true;
  spec.unmet_timing = mover::unmet_timing<wire::Options>;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.survives = survives;
  spec.make_process = make_process;
  spec.make_client = make_client;
  spec.mutants = mutant_specs(mutants_of_moves());
  for (MutantSpec& own : mutant_specs(mutants())) spec.mutants.push_back(std::move(own));
  spec.part = part;
  add_words(spec);
  mover::describe(
      spec,
      {.watch = watch,
       .schedule = schedule,
       .embedded = systems_of,
       .embedded_kinds = join_checks({checks_of_stores(), replicated::state_machine_checks()})},
      checks_of_clients());
  add_probes(spec);
  // The source answers reads under a lease.
  add_assumption(spec.checks, Assumption::kClocksAgree, {"Linearizable"});
  return spec;
}

}  // namespace seedbed::migration
