#include "protocols/migration/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/migration/migration.pb.h"
#include "protocols/migration/mutants.h"
#include "protocols/migration/spec_stores.h"
#include "protocols/parts/mover/client.h"
#include "protocols/parts/mover/spec_mover.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/primary_backup/spec.h"
#include "protocols/primary_backup/spec_options.h"
#include "protocols/raft/spec.h"
#include "sim/core/join.h"
#include "sim/run/components/composed_protocol.h"
#include "sim/run/standard_checks.h"

namespace seedbed::migration {
namespace {

const wire::Options& default_options() {
  static const wire::Options kDefaults = [] {
    wire::Options options;
    mover::set_defaults(options);
    return options;
  }();
  return kDefaults;
}

std::vector<OptionSpec> option_specs() {
  std::vector<OptionSpec> options = mover::option_specs();
  options.push_back({"target", "the kind of store to which the data moves"});
  options.push_back({"try_again", "the operator starts the migration again after aborting it"});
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

mover::Rules rules_of(const Setup& setup) {
  return mover::Rules(find_planted(kMutants, setup.mutant).value_or(mover::Mutant::kNone));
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
    auto options = mover::coordinator_options<wire::Options>(setup, rules_of(setup));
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
  return host_components(env, std::move(components));
}

std::unique_ptr<Client> make_client(Env& env, const Setup& setup) {
  const auto connect = [&env, &stores = stores_of(setup)](mover::StoreId id) {
    return stores[id].make_client(env.component(stores[id].system().name));
  };
  return std::make_unique<mover::Router>(
      env, mover::RoutingCache(env.component(mover::kConfigComponent), config_members(setup)),
      connect, rules_of(setup));
}

Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(options_of(setup).replicas() - 1) / 2,
          .survives_power_loss = true,
          .clock_drift_ppm = primary_backup::default_options().drift_ppm(),
          .clock_error = 24h};
}

mover::Watched watch(const Setup& setup) {
  mover::Watched watched{
      .config_members = config_members(setup), .ring = ring_of(kSource), .stores = {}};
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
  spec.default_options = &default_options();
  spec.options = option_specs();
  spec.objects_to = objects_to;
  spec.survives = survives;
  spec.make_process = make_process;
  spec.make_client = make_client;
  spec.mutants = mutant_specs(kMutants);
  spec.part = part;
  add_words(spec);
  mover::describe(
      spec,
      {.watch = watch,
       .schedule = schedule,
       .embedded = systems_of,
       .embedded_kinds = join_checks({checks_of_stores(), replicated::state_machine_checks()})});
  // The source answers reads under a lease.
  add_assumption(spec.checks, Assumption::kClocksAgree, {"Linearizable"});
  return spec;
}

}  // namespace seedbed::migration
