#include "protocols/sharding/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/parts/mover/client.h"
#include "protocols/parts/mover/spec_mover.h"
#include "protocols/parts/replicated/invariants_redirects.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec.h"
#include "protocols/sharding/client.h"
#include "protocols/sharding/core/changes.h"
#include "protocols/sharding/invariants.h"
#include "protocols/sharding/server.h"
#include "protocols/sharding/shard.h"
#include "protocols/sharding/words.h"
#include "sim/run/options.h"
#include "sim/run/standard_checks.h"

namespace seedbed::sharding {
namespace {

constexpr Site kChosenShards("sharding.chosen_shards", ChoiceClass::kAmbient);
constexpr int64_t kMaxShards = 64;  // at the start
constexpr size_t kMaxChanges = 32;

std::vector<OptionSpec> option_specs() {
  std::vector<OptionSpec> options = mover::option_specs();
  options.push_back({"shards", "shards at the start", 1, kMaxShards, 2});
  options.push_back({"virtual_nodes", "tokens of each shard on the ring", 1, 256, 4});
  options.push_back({.name = "changes",
                     .meaning = "what the operator does, in order: add, remove, split, merge",
                     .default_value = "add split merge remove"});
  return options;
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

std::vector<Change> changes_of(const Setup& setup) {
  return parse_changes(options_of(setup).changes()).value_or(std::vector<Change>());
}

std::optional<Objection> objects_to(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  if (std::cmp_less(setup.servers.size(), options.replicas())) {
    return Objection{"options.replicas",
                     fmt::format("options.replicas = {} needs as many servers, but there are {}",
                                 options.replicas(), setup.servers.size())};
  }
  const std::vector<Change> changes = changes_of(setup);
  if (changes.empty() || changes.size() > kMaxChanges) {
    return Objection{
        "options.changes",
        fmt::format("options.changes must have 1 to {} of the words add, remove, split "
                    "and merge, such as \"add remove\"",
                    kMaxChanges)};
  }
  int32_t shards = options.shards();
  for (const Change change : changes) {
    shards += adds_shard(change) ? 1 : -1;
    if (shards > 0) continue;
    return Objection{"options.changes",
                     "options.changes removes or merges the last shard: begin with more "
                     "options.shards, or add one first"};
  }
  return std::nullopt;
}

ring::Ring first_ring(const Setup& setup) {
  std::vector<ring::Member> shards;
  for (int32_t id = 1; id <= options_of(setup).shards(); ++id) {
    shards.push_back({.id = static_cast<ShardId>(id)});
  }
  return {std::move(shards), static_cast<uint32_t>(options_of(setup).virtual_nodes())};
}

ShardId max_shard(const Setup& setup) {
  const std::vector<Change> changes = changes_of(setup);
  return static_cast<ShardId>(options_of(setup).shards() +
                              std::count_if(changes.begin(), changes.end(), adds_shard));
}

Placement placement_of(const Setup& setup) {
  return {.servers = setup.servers, .replicas = static_cast<size_t>(options_of(setup).replicas())};
}

std::vector<NodeId> config_members(const Setup& setup) {
  return mover::config_members(setup, options_of(setup).replicas());
}

mover::Rules rules_of_moves(const Setup& setup) {
  return mover::Rules(
      find_planted(mutants_of_moves(), setup.mutant).value_or(mover::Mutant::kNone));
}

// When all groups elect at once, a vote waits for the syncs of the server's other shards, on the
// candidate and on the voter. The usual election timeout leaves room for a few of them.
Duration wait_for_other_shards(const Setup& setup) {
  constexpr int64_t kFewShards = 4;
  const int64_t per_server = int64_t{options_of(setup).shards()} * options_of(setup).replicas() /
                             std::ssize(setup.servers);
  return 2 * std::max<int64_t>(per_server - kFewShards, 0) * replicated::excess_sync_time(setup);
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const Rules rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
  const Placement placement = placement_of(setup);
  const std::vector<Change> changes = changes_of(setup);
  auto coordinator = mover::coordinator_options<wire::Options>(
      setup, mover::move_options(options_of(setup), rules_of_moves(setup)));
  coordinator.group.config.election_timeout += wait_for_other_shards(setup);
  coordinator.ring = first_ring(setup);
  coordinator.changes = changes.size();
  coordinator.plan = [changes, rules](Env& leader, const mover::Config& config) {
    const uint64_t choice = leader.random(kChosenShards, uint64_t{1} << 32);
    return ring_after(config.routing(), changes.at(config.changes()), choice, rules);
  };
  coordinator.connect = [&env, placement](ShardId shard) {
    return std::make_unique<mover::ManagedTable>(env.component(component_of(shard)),
                                                 placement.members_of(shard));
  };
  auto make_shard = [group = coordinator.group, first = mover::Routing::initial(coordinator.ring),
                     placement, rules](Env& own, ShardId shard) mutable {
    group.config.voters = placement.members_of(shard);
    return std::make_unique<Shard>(own, group, first.ranges_of(shard), rules);
  };
  return std::make_unique<Server>(env, ServerOptions{.placement = placement,
                                                     .coordinator = std::move(coordinator),
                                                     .make_shard = std::move(make_shard),
                                                     .max_shard = max_shard(setup)});
}

std::unique_ptr<Client> make_client(Env& env, const Setup& setup) {
  const auto connect = [&env, placement = placement_of(setup)](ShardId shard) {
    return std::make_unique<ShardClient>(env.component(component_of(shard)),
                                         placement.members_of(shard));
  };
  return std::make_unique<mover::Router>(
      env, mover::RoutingCache(env.component(mover::kConfigComponent), config_members(setup)),
      connect, rules_of_moves(setup));
}

// Any servers may share a group.
Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(options_of(setup).replicas() - 1) / 2,
          .survives_power_loss = true,
          .clock_drift_ppm = 100'000,
          .clock_error = 24h};
}

mover::Watched watch(const Setup& setup) {
  mover::Watched watched{.config_members = config_members(setup),
                         .ring = first_ring(setup),
                         .stores = {},
                         .options = mover::move_options(options_of(setup))};
  const mover::Routing first = mover::Routing::initial(watched.ring);
  for (ShardId shard = 1; shard <= max_shard(setup); ++shard) {
    watched.stores.push_back(
        {.name = component_of(shard),
         .view = make_shard_view(placement_of(setup).members_of(shard), first.ranges_of(shard))});
  }
  return watched;
}

mover::Schedule schedule(const Setup& setup) {
  return {.changes = changes_of(setup).size(),
          .interval = std::chrono::milliseconds(options_of(setup).interval_ms()),
          .clients = setup.clients};
}

const std::vector<CheckSpec>& checks_of_groups() {
  static const std::vector<CheckSpec> kChecks = join_checks(
      {replicated::state_machine_checks(),
       {{"ReadsConfirmed",
         "a leader answers a read only after a majority has confirmed it as leader",
         Evidence::kWorld,
         [](const Setup& shard) { return make_reads_confirmed(shard.servers.size()); }},
        {"Redirects", replicated::kRedirectsPromise, Evidence::kWorld, [](const Setup&) {
           return std::make_unique<replicated::Redirects<
               wire::Read::Response, wire::Write::Response, movable::wire::Manage::Response>>();
         }}}});
  return kChecks;
}

std::vector<Embedded> groups_of(const Setup& setup) {
  const auto* checks = &checks_of_groups();
  std::vector<Embedded> groups{
      {std::string(mover::kConfigComponent), {.servers = config_members(setup)}, checks}};
  for (ShardId shard = 1; shard <= max_shard(setup); ++shard) {
    groups.push_back(
        {component_of(shard), {.servers = placement_of(setup).members_of(shard)}, checks});
  }
  return groups;
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "sharding",
                    .summary = "key-value store on many Raft groups, resharded under load"};
  spec.ends_by_progress = true;
  spec.unmet_timing = mover::unmet_timing<wire::Options>;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.survives = survives;
  spec.make_process = make_process;
  spec.make_client = make_client;
  spec.mutants = mutant_specs(mutants_of_moves());
  for (MutantSpec& own : mutant_specs(mutants())) spec.mutants.push_back(std::move(own));
  const ProtocolSpec group = raft::spec();
  spec.content = content;
  spec.caption = group.caption;
  spec.leads = group.leads;
  const CheckSpec minimal_movement{
      "MinimalMovement", "only the keys whose owner must change are moved", Evidence::kWorld,
      [](const Setup& setup) {
        return make_minimal_movement(mover::ledger_of(setup, watch), changes_of(setup));
      }};
  mover::describe(spec,
                  {.watch = watch,
                   .schedule = schedule,
                   .embedded = groups_of,
                   .embedded_kinds = checks_of_groups()},
                  {minimal_movement});
  spec.probes.push_back({"sharding.shard_retired", "a node stopped a shard that had no keys left"});
  return spec;
}

}  // namespace seedbed::sharding
