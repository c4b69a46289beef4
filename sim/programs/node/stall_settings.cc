#include "sim/programs/node/stall_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/core/join.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/roles/stall_draw.h"

namespace seedbed::programs {
namespace {

using guest::StallPlan;

constexpr int kDefaultMaxStallMs = 100;
constexpr int kLargestMaxStallMs = 60'000;

// 0 if there is no such kind.
uint8_t stall_kind_named(std::string_view name) {
  if (name == "calls") return StallPlan::kCalls;
  if (name == "sync") return StallPlan::kSync;
  return name == "memory" ? StallPlan::kMemory : 0;
}

}  // namespace

std::optional<Objection> objection_to_stalls(const maelstrom::wire::Supervision& settings,
                                             const run::Scenario& data) {
  const auto objection = [](const std::string& name, const std::string& what) {
    const std::string path = "options.supervision." + name;
    return Objection{path, path + what};
  };
  if (const int percent = settings.stall_percent(); percent < 0 || percent > 100)
    return objection("stall_percent", fmt::format(" = {} is outside 0..100", percent));
  if (const int length = settings.max_stall_ms();
      settings.has_max_stall_ms() && (length < 1 || length > kLargestMaxStallMs))
    return objection("max_stall_ms",
                     fmt::format(" = {} is outside 1..{}", length, kLargestMaxStallMs));
  for (const std::string& name : settings.stall_at()) {
    if (stall_kind_named(name) == 0)
      return objection("stall_at", fmt::format(" = \"{}\" is none of calls, sync, memory", name));
  }
  std::vector<std::string> roles;
  for (const run::Role& role : data.role()) roles.push_back(role.name());
  for (const std::string& name : settings.role_without_stalls()) {
    if (std::ranges::count(roles, name) > 0) continue;
    return objection("role_without_stalls",
                     fmt::format(" = \"{}\" names no role: there are {}", name,
                                 roles.empty() ? "none" : join_with(roles, ", ")));
  }
  return std::nullopt;
}

maelstrom::wire::Supervision stall_settings_of(NodeId node, const run::Scenario& data,
                                               maelstrom::wire::Supervision settings) {
  const run::Role* const role = role_of(data, node);
  const auto& names = settings.role_without_stalls();
  if (role != nullptr && std::find(names.begin(), names.end(), role->name()) != names.end())
    settings.set_stall_percent(0);
  return settings;
}

// Swarm testing: no one density or length finds every race, so each run has its own.
StallPlan draw_stall_plan(Choices& choices, const maelstrom::wire::Supervision& settings) {
  using enum StallPlan::Kind;
  if (settings.stall_percent() == 0 || !draws_stalls(choices, settings.stall_percent())) return {};
  const Scope scope = choices.scope("run");
  uint64_t draws = 1;
  const auto bits = [&] { return choices.ambient_again(kStallPlanSite, scope, ++draws); };
  const auto one_of = [&](std::initializer_list<int> values) {
    return values.begin()[below(bits(), values.size())];
  };
  StallPlan plan;
  plan.kinds =
      one_of({kCalls, kCalls, kSync, kSync, kSync, kMemory, kMemory, kCalls | kSync | kMemory});
  if (!settings.stall_at().empty()) plan.kinds = 0;
  for (const std::string& name : settings.stall_at()) plan.kinds |= stall_kind_named(name);
  plan.seed = bits();
  plan.one_place_in = one_of({1, 1, 1, 2, 4, 16});
  plan.one_visit_in = std::max(one_of({2, 2, 4, 4, 8, 16, 64}) / plan.one_place_in, 1U);
  plan.limit = std::chrono::milliseconds(settings.has_max_stall_ms() ? settings.max_stall_ms()
                                                                     : kDefaultMaxStallMs);
  // A program repeats a few system calls in many states. Short stalls let a run try more states.
  plan.longest =
      plan.limit / (plan.kinds == kCalls ? one_of({1, 5, 50, 50, 50}) : one_of({1, 1, 5, 20}));
  plan.joins = one_of({0, 0, 1}) == 1;
  return plan;
}

// Tests disturb each other through state of their own, and the runs of each test alone have the
// libraries' sites. A run that stalls only at calls stays as it is.
StallPlan plan_for_tests(StallPlan plan, const Setup& setup) {
  const auto* const options = dynamic_cast<const servers::wire::Options*>(setup.options);
  plan.is_in_users_go_code = options != nullptr && options->exec().together() &&
                             (plan.kinds & (StallPlan::kSync | StallPlan::kMemory)) != 0;
  return plan;
}

bool has_thread_hold(const Setup& setup, NodeId node) {
  const auto* const options = dynamic_cast<const servers::wire::Options*>(setup.options);
  if (options == nullptr || role_of(*setup.scenario, node)->client()) return false;
  const examples::Trial::Way way = options->examples().trial().way();
  return way == examples::Trial::STALL || way == examples::Trial::KILL_IN_STALL;
}

std::function<bool()> time_for_stalls(Scheduler& scheduler, const Setup& setup, Duration begin) {
  return [&scheduler, phase = setup.views->get<SetupPhase>(&scheduler),
          has_setup = has_setup_phase(*setup.scenario), begin, end = faults_end(*setup.scenario)] {
    const Duration time = scheduler.now() - kStart - phase->origin();
    // The origin can be a little later than the end of the set-up.
    return (!has_setup || phase->is_over()) && std::max(time, {}) >= begin && time < end;
  };
}

// By the default time of the first fault, a short program has done all its work.
Duration begin_of_stalls(const run::Scenario& data) {
  return data.faults().has_begin_ms() ? faults_begin(data) : Duration::zero();
}

}  // namespace seedbed::programs
