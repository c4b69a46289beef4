#include "protocols/saga/spec_servers.h"

#include <fmt/format.h>

#include <utility>

#include "protocols/journal/disk_journal.h"
#include "protocols/journal/group_server.h"
#include "protocols/saga/rules.h"
#include "protocols/saga/spec_parts.h"
#include "protocols/saga/words.h"
#include "protocols/services/rules.h"
#include "protocols/services/service.h"
#include "protocols/services/spec_probes.h"
#include "sim/check/payload.h"

namespace seedbed::saga {
namespace {

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

const wire::Options& default_options() {
  static const wire::Options options = [] {
    wire::Options defaults;
    defaults.set_orchestrators(1);
    defaults.set_pieces(60);
    defaults.set_deadline_ms(2000);
    defaults.set_operator_after_ms(2500);
    defaults.set_declined_percent(10);
    defaults.set_late_percent(10);
    defaults.set_silent_percent(5);
    defaults.set_undeliverable_percent(5);
    defaults.set_request_timeout_ms(2500);
    defaults.set_checkpoint_every(48);
    defaults.set_election_timeout_ms(150);
    return defaults;
  }();
  return options;
}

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
    default: return services::Rules();
  }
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

}  // namespace

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

Mutant mutant_of(const Setup& setup) { return find_mutant(setup.mutant).value_or(Mutant::kNone); }

std::unique_ptr<Process> make_orchestrator(Env& env, const Setup& setup, const Places& places,
                                           const Definition& saga, const Who& who) {
  constexpr uint64_t kSegment = 16 << 10;
  const wire::Options& options = options_of(setup);
  const ServerOptions server{.definition = saga,
                             .services = places.services,
                             .who = who,
                             .deadline = ms(options.deadline_ms()),
                             .operator_after = ms(options.operator_after_ms()),
                             .checkpoint_every = static_cast<uint64_t>(options.checkpoint_every()),
                             .rules = Rules(mutant_of(setup))};
  if (places.orchestrators.size() == 1) {
    return std::make_unique<Server>(env, server,
                                    std::make_unique<journal::DiskJournal>(env, kSegment));
  }
  raft::GroupOptions group;
  group.config.voters = places.orchestrators;
  group.config.election_timeout = ms(options.election_timeout_ms());
  group.config.heartbeat_interval = ms(options.election_timeout_ms()) / 3;
  return std::make_unique<journal::GroupServer>(
      env, std::move(group), [&env, server](std::unique_ptr<journal::Journal> journal) {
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
  spec.default_options = &default_options();
  spec.survives = survives;
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {
      {"SAGA-W1",
       "sagas are not isolated: others see what one has reserved, or has on its way, "
       "before it is certain",
       std::nullopt}};
  spec.orders = {std::string(kWriteOffOrder)};
  spec.leads = [](const TraceEvent& event) -> std::optional<bool> {
    if (payload_as<wire::Leads>(event) != nullptr) return true;
    return std::nullopt;
  };
  spec.caption = caption;
  spec.content = content;
  return spec;
}

}  // namespace seedbed::saga
