#include "protocols/saga/spec_servers.h"

#include <fmt/format.h>

#include <utility>

#include "protocols/parts/replicated/placement.h"
#include "protocols/parts/services/rules.h"
#include "protocols/parts/services/service.h"
#include "protocols/parts/services/spec_probes.h"
#include "protocols/raft/spec_group.h"
#include "protocols/saga/checks/timers.h"
#include "protocols/saga/rules.h"
#include "protocols/saga/spec_parts.h"
#include "protocols/saga/words.h"
#include "sim/check/payload.h"
#include "sim/run/components/numbered_roles.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/standard_checks.h"

namespace seedbed::saga {
namespace {

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

services::Rules rules_of_services(const Setup& setup) {
  switch (mutant_of(setup)) {
    case Mutant::kB05: return services::Rules(services::Mutant::kUndoesAgain);
    case Mutant::kB07: return services::Rules(services::Mutant::kOldTokens);
    case Mutant::kNoInbox: return services::Rules(services::Mutant::kNoInbox);
    case Mutant::kUndoesNothing: return services::Rules(services::Mutant::kUndoesNothing);
    case Mutant::kNoTombstone: return services::Rules(services::Mutant::kNoTombstone);
    case Mutant::kEarlyAnswer: return services::Rules(services::Mutant::kEarlyAnswer);
    case Mutant::kFreshKey: return services::Rules(services::Mutant::kFreshKey);
    case Mutant::kForgetsPosts: return services::Rules(services::Mutant::kForgetsPosts);
    case Mutant::kChargesBeforeSync: return services::Rules(services::Mutant::kPublishesEarly);
    default: return services::Rules();
  }
}

std::vector<OptionSpec> option_specs() {
  std::vector<OptionSpec> options = options_of_shop();
  options.insert(
      options.end(),
      {
          {"orchestrators", "more than one share the saga log through Raft", 1, 99, 1},
          {"deadline_ms", "after this time a saga is aborted, if it still can be", 1,
           kLongestTimeMs, 2000},
          {"operator_after_ms", "after this time a request that must succeed is escalated", 0,
           kLongestTimeMs, 2500},
          {"election_timeout_ms", "Raft's election timeout, with several orchestrators", 1,
           kLongestTimeMs, 150},
          {"snapshot_entries", "entries between two snapshots of the orchestrators' Raft log", 1,
           1'000'000'000, 200},
      });
  return options;
}

// An order that outlasts one attempt is asked for again, so the request needs only one round trip.
std::optional<seedbed::Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  std::vector<TimeoutNeed> needs{{.option = "request_timeout_ms",
                                  .value_ms = options.request_timeout_ms(),
                                  .round_trips = 2,
                                  .syncs = 2}};
  if (options.orchestrators() > 1) needs.push_back(election_timeout(options.election_timeout_ms()));
  return first_unfit_timeout(setup, needs);
}

std::vector<ProbeSpec> probes() {
  std::vector<ProbeSpec> probes = {
      {"saga.resumed", "an orchestrator recovered, and resumed open sagas from its log"},
      {"saga.refused_to_start",
       "recovery found that the saga log had lost synced data, and refused to start"},
      {"saga.cancelled", "a client cancelled before the pivot"},
      {"saga.too_slow", "a saga timed out, and was compensated"},
      {"saga.asked_again", "a request to a service was retried"},
      {"saga.escalated", "a compensation kept failing, and was escalated to an operator"},
      {"saga.written_off", "an operator settled an escalated step by hand"},
      {"services.refused_old_token", "a service refused an orchestrator that had been replaced"},
      {"journal.took_over", "failover: another orchestrator became the leader"},
      {"journal.torn_tail_recovered", "recovery truncated a torn record at the end of the log"},
      {"journal.recovered_from_checkpoint", "recovery began from a checkpoint"},
  };
  for (ProbeSpec& probe : services::probes()) probes.push_back(std::move(probe));
  return probes;
}

std::vector<ContinuationSpec> continuations() {
  return {{"AllEnd",
           "the retries of the orchestrator, or of a service's outbox, also after recovery",
           "Perform"}};
}

}  // namespace

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

Mutant mutant_of(const Setup& setup) { return find_mutant(setup.mutant).value_or(Mutant::kNone); }

std::unique_ptr<Process> make_orchestrator(Env& env, const Setup& setup, const Places& places,
                                           const Definition& saga, const Who& who) {
  const wire::Options& options = options_of(setup);
  const ServerOptions server{.definition = saga,
                             .services = places.services,
                             .who = who,
                             .deadline = ms(options.deadline_ms()),
                             .operator_after = ms(options.operator_after_ms()),
                             .checkpoint_every = static_cast<uint64_t>(options.checkpoint_every()),
                             .rules = Rules(mutant_of(setup)),
                             .reports_state = places.orchestrators.size() == 1};
  raft::GroupOptions group =
      raft::group_options(setup, places.orchestrators, ms(options.election_timeout_ms()));
  group.snapshot_entries = static_cast<uint64_t>(options.snapshot_entries());
  return replicated::place(env, std::move(group), [&env, server](auto journal) {
    return std::make_unique<Server>(env, server, std::move(journal));
  });
}

std::unique_ptr<Process> make_service(Env& env, const Setup& setup, services::Actions actions,
                                      NodeId outside) {
  return std::make_unique<services::Service>(
      env, services::ServiceOptions{
               .actions = std::move(actions),
               .outside = outside,
               .checkpoint_every = static_cast<uint64_t>(options_of(setup).checkpoint_every()),
               .rules = rules_of_services(setup)});
}

ProtocolSpec orchestrated(std::string name, std::string summary) {
  ProtocolSpec spec{.name = std::move(name), .summary = std::move(summary)};
  spec.ends_by_progress = true;
  spec.continuations = continuations();
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.survives = survives;
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {
      {"SAGA-W1",
       "sagas are not isolated: others see a saga's reservations and its money in transit "
       "before it ends",
       std::nullopt}};
  spec.orders = {std::string(kWriteOffOrder), std::string(kTimeOut)};
  spec.leads = [](const TraceEvent& event) -> std::optional<bool> {
    if (payload_as<wire::Leads>(event) != nullptr) return true;
    return std::nullopt;
  };
  spec.caption = caption;
  spec.content = content;
  return spec;
}

void assign_roles(ProtocolSpec& spec, const std::function<Places(const Setup& setup)>& places_for,
                  const std::function<size_t(const Setup& setup)>& services) {
  // A minority of the orchestrators may be lost for good. No other server has a replica.
  spec.survives = [=](const Setup& setup) {
    const Places places = places_for(setup);
    Tolerance tolerance = survives(setup);
    tolerance.servers_lost = static_cast<uint32_t>((places.orchestrators.size() - 1) / 2);
    for (const NodeId server : setup.servers) {
      if (!places.is_orchestrator(server)) tolerance.vital.push_back(server);
    }
    return tolerance;
  };
  spec.needs_server = [=](const Setup& setup, NodeId server) {
    const Places places = places_for(setup);
    if (places.is_orchestrator(server)) return places.orchestrators.size() == 1;
    return server == places.provider || !places.service_at(server).empty();
  };
  spec.objects_to = [=](const Setup& setup) {
    if (auto objection = objection_to_numbers(setup)) return objection;
    const auto orchestrators = static_cast<size_t>(options_of(setup).orchestrators());
    return too_few_servers(
        setup, orchestrators + services(setup),
        fmt::format("options.orchestrators = {} and the services", orchestrators));
  };
}

std::vector<CheckSpec> checks_of_servers(const DisksOf& disks_of) {
  std::vector<CheckSpec> specs = checks_by_disks({"SameAnswer", "AnswerLogged"}, disks_of);
  specs.push_back({"TimeoutsFire",
                   "a saga that misses its deadline is aborted, also after a restart",
                   Evidence::kWorld, [=](const Setup& setup) {
                     return make_timeouts_fire(disks_of(setup), clocks_of(setup),
                                               ms(options_of(setup).deadline_ms()));
                   }});
  specs.push_back({"Escalation",
                   "overdue requests are escalated, and only an operator writes them off",
                   Evidence::kWorld, [=](const Setup& setup) {
                     return make_escalation(disks_of(setup), setup.servers, clocks_of(setup),
                                            ms(options_of(setup).operator_after_ms()));
                   }});
  const auto groups_of = [=](const Setup& setup) {
    raft::Groups groups{.election_timeout = ms(options_of(setup).election_timeout_ms())};
    const std::vector<NodeId>& orchestrators = disks_of(setup)->places().orchestrators;
    if (orchestrators.size() > 1) groups.members.push_back(orchestrators);
    return groups;
  };
  return join_checks({specs, {recovery_check()}, raft::group_checks(groups_of)});
}

}  // namespace seedbed::saga
