#include "protocols/servers/spec_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "protocols/servers/composer/composer.h"
#include "protocols/servers/exec/host.h"
#include "protocols/servers/invariants/logs.h"
#include "protocols/servers/invariants/queries.h"
#include "protocols/servers/invariants/test_client.h"
#include "protocols/servers/servers.pb.h"
#include "protocols/servers/spec_faults.h"
#include "protocols/servers/spec_services.h"
#include "sim/fault/catalogue.h"
#include "sim/os/supervisor/data/file_system_type.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/node/role_rules.h"
#include "sim/programs/node/supervision.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/suggest.h"

namespace seedbed::servers {
namespace {

constexpr size_t kMaxServers = 150;
constexpr size_t kMaxClients = 1000;

std::optional<Objection> objection_to_loss(const wire::LostWrites& loss,
                                           const run::Scenario& data) {
  const auto objection = [](const std::string& what) {
    return Objection{"options.lost_writes", "options.lost_writes: " + what};
  };
  if (!data.has_history()) return objection("it qualifies 'history', which the scenario lacks");
  if (loss.fault().empty()) return objection("name the fault that explains the loss");
  if (!loss.has_before_ms())
    return objection("say in before_ms how long before the fault a write is at risk");
  if (loss.before_ms() < 0 || loss.after_ms() < 0) return objection("a time is negative");
  if (data.limits().has_early_final_ms() && data.limits().early_final_ms() < loss.after_ms())
    return objection("after_ms exceeds limits.early_final_ms, so it would excuse the final turns");
  std::vector<std::string> faults;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (!fault.is_rate()) faults.emplace_back(fault.name);
  }
  for (const std::string& name : loss.fault()) {
    if (std::find(faults.begin(), faults.end(), name) == faults.end())
      return objection(unknown_name("fault", name, faults, "seedbed list faults"));
  }
  const auto is_named = [&](const run::Role& role) { return role.name() == loss.role(); };
  if (!loss.role().empty() && std::none_of(data.role().begin(), data.role().end(), is_named))
    return objection(fmt::format("the scenario has no role '{}'", loss.role()));
  return std::nullopt;
}

// Objects unless each of the `entries` of `field` names a different role of the scenario.
template <class Entries>
void require_distinct_roles(programs::TextRules& rules, const Setup& setup,
                            const std::string& field, const Entries& entries) {
  std::set<std::string> roles;
  for (const run::Role& role : setup.scenario->role()) roles.insert(role.name());
  for (const auto& entry : entries) {
    if (roles.erase(entry.role()) == 1) continue;
    rules.object(field, fmt::format("'{}' is no role of the scenario, or has two {}s", entry.role(),
                                    field.substr(field.rfind('.') + 1)));
  }
}

std::optional<Objection> objection_to_data(const wire::Options& options, const Setup& setup) {
  constexpr uint32_t kMaxCapacityMib = 1 << 20;
  const wire::DataDirectory& wanted = options.data();
  programs::TextRules rules(setup, setup.servers.front());
  if (wanted.has_capacity_mib() &&
      (wanted.capacity_mib() == 0 || wanted.capacity_mib() > kMaxCapacityMib))
    rules.object("options.data.capacity_mib", fmt::format("choose 1 to {}", kMaxCapacityMib));
  if (wanted.evict_percent() > 100) rules.object("options.data.evict_percent", "choose 0 to 100");
  if (!guest::file_system_named(wanted.file_system())) {
    rules.object("options.data.file_system",
                 fmt::format("'{}' is none of ext4, xfs and posix", wanted.file_system()));
  }
  require_distinct_roles(rules, setup, "options.data.image", wanted.image());
  for (const wire::DataImage& image : wanted.image())
    rules.command("options.data.image", image.command());
  return rules.first;
}

std::optional<Objection> objection_to_users(const wire::Options& options, const Setup& setup) {
  programs::TextRules rules(setup, setup.servers.front());
  require_distinct_roles(rules, setup, "options.user", options.user());
  for (const wire::User& user : options.user()) {
    if (!user.has_id() || user.id() == UINT32_MAX || user.group() == UINT32_MAX)
      rules.object("options.user", "give an id below 4294967295, such as id: 0 for root");
  }
  return rules.first;
}

std::optional<Objection> objection_to_early_finals(const run::Scenario& data) {
  const auto objection = [](const std::string& what) {
    return Objection{"limits.early_final_ms", "limits.early_final_ms: " + what};
  };
  if (!data.limits().has_early_final_ms()) return std::nullopt;
  if (!data.test_template().empty()) return objection("a test template has no final turns");
  if (const int64_t latest = progress_bound(data) / 4 / 1ms;
      data.limits().early_final_ms() >= latest)
    return objection(fmt::format("choose less than {}, a quarter of limits.progress_ms", latest));
  return std::nullopt;
}

}  // namespace

std::optional<Objection> objection_to(const Setup& setup) {
  const run::Scenario& data = *setup.scenario;
  const auto& options = setup.options_as<wire::Options>();
  if (setup.servers.size() > kMaxServers || setup.clients.size() > kMaxClients) {
    return Objection{"role", fmt::format("a scenario may have at most {} servers and {} clients",
                                         kMaxServers, kMaxClients)};
  }
  if (data.real_time() || options.supervision().level() == programs::Supervision::UNMODIFIED) {
    return Objection{data.real_time() ? "real_time" : "options.supervision.level",
                     "servers run only under the supervisor, which simulates their sockets and "
                     "files: leave real time and the level out"};
  }
  if (options.has_kit()) {
    return Objection{"options.kit",
                     "options.kit takes effect when a file is loaded, so only the file and --set "
                     "can change it"};
  }
  if (auto objection = programs::objection_to_supervision(options.supervision(), data))
    return objection;
  if (auto objection = programs::objection_to_history(data)) return objection;
  if (auto objection = objection_to_exec(setup)) return objection;
  if (auto objection = objection_to_composer(data)) return objection;
  if (auto objection = objection_to_log_patterns(setup)) return objection;
  if (auto objection = objection_to_queries(setup)) return objection;
  if (auto objection = objection_to_test_roles(setup)) return objection;
  if (auto objection = objection_to_early_finals(data)) return objection;
  for (const wire::LostWrites& loss : options.lost_writes()) {
    if (auto objection = objection_to_loss(loss, data)) return objection;
  }
  if (auto objection = objection_to_services(setup)) return objection;
  if (auto objection = objection_to_faults(setup)) return objection;
  if (auto objection = objection_to_users(options, setup)) return objection;
  if (auto objection = objection_to_data(options, setup)) return objection;
  return programs::objection_to_texts(setup, programs::BracesInCommand::kPlaceholders);
}

}  // namespace seedbed::servers
