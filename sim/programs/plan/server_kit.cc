#include "sim/programs/plan/server_kit.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/programs/plan/default_faults.h"
#include "sim/programs/plan/http_kit.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/assignment.h"
#include "sim/run/roles/kit_role.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/suggest.h"

namespace seedbed::programs {
namespace {

using servers::wire::Kit;

constexpr int kMaxKitMs = 600'000;

struct KitWorkload {
  const char* name;
  const char* model;  // empty for transactions, which an isolation level judges
};

constexpr std::array kKitWorkloads{
    KitWorkload{"register", "cas-register"}, KitWorkload{"set", "set"},
    KitWorkload{"queue", "queue"},           KitWorkload{"at-least-once-queue", "job-queue"},
    KitWorkload{"transactions", ""},         KitWorkload{"list-append", ""}};

class KitExpansion {
 public:
  KitExpansion(run::Scenario& data, servers::wire::Options& options, std::string_view place)
      : data_(data), options_(options), kit_(options.kit()), place_(place) {}

  void expand() {
    options_.clear_kit();
    complete_kit();
    add_history();
    add_workload();
    add_limits();
    add_disks();
    add_faults();
    add_clients();
  }

 private:
  [[noreturn]] void refuse(std::string_view what) const {
    throw ConfigError(fmt::format("{}: options.kit: {}", place_, what));
  }

  void complete_kit() {
    try {
      if (kit_.has_http()) complete_http_kit(kit_, data_);
    } catch (const ConfigError& error) {
      throw ConfigError(fmt::format("{}: http: {} (docs/reference/http.md)", place_, error.what()));
    }
    if (!kit_.has_http() && kit_.adapter().find_first_not_of(" \t\n") == std::string::npos)
      refuse(R"(name the adapter's command, as in adapter: "python3 adapter.py")");
    if (kit_.workload().empty()) kit_.set_workload(kKitWorkloads.front().name);
    if (!kit_.has_timeout_ms()) kit_.set_timeout_ms(1000);
    if (!kit_.has_redelivery_ms()) kit_.set_redelivery_ms(10'000);
    if (kit_.timeout_ms() < 1 || kit_.timeout_ms() > kMaxKitMs)
      refuse(fmt::format("timeout_ms is outside 1..{}", kMaxKitMs));
    if (kit_.redelivery_ms() < 0 || kit_.redelivery_ms() > kMaxKitMs)
      refuse(fmt::format("redelivery_ms is outside 0..{}", kMaxKitMs));
    std::vector<std::string> servers;
    for (const run::Role& role : data_.role()) {
      if (!role.client() && role.name() != kKitRole) servers.push_back(role.name());
    }
    if (servers.empty())
      refuse("the scenario needs a role of servers, with a name other than 'kit'");
    const std::string known = join_with(servers, ", ");
    if (kit_.role().empty() && servers.size() > 1)
      refuse("say in `role` to which servers the adapter connects: one of " + known);
    if (kit_.role().empty()) kit_.set_role(servers.front());
    if (std::ranges::count(servers, kit_.role()) == 0)
      refuse(unknown_name("role of servers", kit_.role(), servers, known));
  }

  int64_t servers_of_kit() const {
    return count_of(*std::ranges::find(data_.role(), kit_.role(), &run::Role::name));
  }

  void add_history() {
    std::vector<std::string> names;
    for (const KitWorkload& workload : kKitWorkloads) {
      names.emplace_back(workload.name);
      if (workload.name != kit_.workload()) continue;
      run::HistoryCheck& history = *data_.mutable_history();
      // A model cannot be combined with an isolation level.
      if (!history.model().empty() || !history.consistency().empty()) return;
      history.set_model(workload.model);
      if (history.model().empty()) history.set_consistency("strict-serializable");
      return;
    }
    refuse(unknown_name("workload", kit_.workload(), names, join_with(names, ", ")));
  }

  void add_workload() {
    run::Workload& workload = *data_.mutable_workload();
    if (workload.has_final_operations() && workload.final_operations() == 0)
      refuse("the final reads need workload.final_operations of at least 1");
    if (!workload.has_final_operations()) workload.set_final_operations(1);
    if (!workload.has_operations()) workload.set_operations(240);
    if (!workload.has_keys()) workload.set_keys(4);
    if (!workload.has_minimum_ok_percent()) workload.set_minimum_ok_percent(20);
    // Races need turns that begin together. A varied workload draws that.
    if (!workload.vary() && !workload.has_at_once_percent()) workload.set_at_once_percent(50);
    if (workload.vary() && !workload.has_max_value_bytes()) workload.set_max_value_bytes(16'384);
  }

  void add_limits() {
    constexpr int64_t kDayMs = 86'400'000;
    run::Limits& limits = *data_.mutable_limits();
    if (!limits.has_progress_ms()) limits.set_progress_ms(40'000);
    if (!limits.has_settle_ms() && !options_.check_health() && options_.no_rows().empty())
      limits.set_settle_ms(0);
    // The final reads may begin after half of progress_ms, and are tried for all of it.
    if (!limits.has_finish_ms()) {
      const int64_t finish_ms = int64_t{2} * limits.progress_ms() + kit_.redelivery_ms() +
                                int64_t{100} * kit_.timeout_ms();
      limits.set_finish_ms(static_cast<int32_t>(std::clamp<int64_t>(finish_ms, 0, kDayMs)));
    }
    int early_ms = 0;
    for (const auto& loss : options_.lost_writes()) early_ms = std::max(early_ms, loss.after_ms());
    if (!limits.has_early_final_ms() && !kit_.http().eventual() &&
        early_ms < limits.progress_ms() / 4)
      limits.set_early_final_ms(early_ms);
  }

  void add_disks() {
    servers::wire::DataDirectory& disks = *options_.mutable_data();
    if (disks.file_system().empty()) disks.set_file_system("ext4");
    const bool all_get_ready = std::ranges::all_of(data_.role(), [](const run::Role& role) {
      return role.client() || role.name() == kKitRole || !role.ready().empty();
    });
    if (all_get_ready && !disks.has_durable_first_start()) disks.set_durable_first_start(true);
  }

  void add_faults() {
    run::Faults& faults = *data_.mutable_faults();
    faults.set_after_setup(true);
    if (!faults.has_end_ms()) faults.set_end_ms(std::min(faults.begin_ms(), kMaxKitMs) + 12'000);
    if (faults.dose().empty() && !data_.swarm() && !data_.swarm_all()) faults.set_defaults(true);
  }

  // The system's Python starts faster than a wrapper on the PATH, such as pyenv's.
  const char* python() const {
    const bool has_image = std::ranges::any_of(options_.service(), [](const auto& service) {
      return service.role() == kKitRole && runs_in_image(service);
    });
    constexpr const char* kOfSystem = "/usr/bin/python3";
    std::error_code ignored;
    return !has_image && std::filesystem::exists(kOfSystem, ignored) ? kOfSystem : "python3";
  }

  void add_clients() {
    const int64_t clients = kit_.has_http() ? 3 : std::clamp<int64_t>(servers_of_kit(), 2, 5);
    auto& roles = *data_.mutable_role();
    const auto found = std::ranges::find(roles, kKitRole, &run::Role::name);
    run::Role& role = found == roles.end() ? *roles.Add() : *found;
    if (!role.command().empty())
      refuse("the role 'kit' runs the adapter: leave its command out, or rename the role");
    role.set_name(kKitRole);
    role.set_client(true);
    role.add_package("python3");
    if (!role.has_count()) role.set_count(static_cast<int32_t>(clients));
    if (kit_.has_http()) {
      role.set_command(fmt::format("{} -S /proc/seedbed/seedbed_http.py", python()));
      role.set_ends_setup(true);
      return pass_http_operations(kit_, data_.limits().progress_ms(), role);
    }
    role.set_command(fmt::format(
        "{} -S /proc/seedbed/seedbed_kit.py workload={} role={} timeout_ms={} patience_ms={} "
        "redelivery_ms={} -- {}",
        python(), kit_.workload(), kit_.role(), kit_.timeout_ms(), data_.limits().progress_ms(),
        kit_.redelivery_ms(), kit_.adapter()));
  }

  run::Scenario& data_;
  servers::wire::Options& options_;
  Kit kit_;
  std::string_view place_;
};

// False if the field does not exist yet, or the assignment is wrong. The caller of
// expand_server_kit() then applies it, or reports the error.
bool try_to_assign(Scenario& scenario, const std::string& setting) try {
  assign(scenario, split_assignment(setting));
  return true;
} catch (const ConfigError&) {
  return false;
}

}  // namespace

std::vector<std::string> expand_server_kit(Scenario& scenario,
                                           std::span<const std::string> settings,
                                           std::string_view place) {
  servers::wire::Options* const options = options_of_servers(scenario);
  if (options == nullptr || (!options->has_kit() && !scenario.data.faults().defaults())) return {};
  const StatedFields stated(scenario.data, settings);
  constexpr std::array kDecisive{"role[", "limits.", "workload.", "history."};
  for (const std::string& setting : settings) {
    if (std::ranges::any_of(kDecisive, [&](const char* path) { return setting.starts_with(path); }))
      try_to_assign(scenario, setting);
  }
  if (options->has_kit()) KitExpansion(scenario.data, *options, place).expand();
  return expand_default_faults(scenario.data, stated);
}

}  // namespace seedbed::programs
