#include "sim/run/branch/command_start.h"

#include <algorithm>
#include <map>
#include <memory>

#include "sim/core/hash.h"
#include "sim/core/host/shortage.h"
#include "sim/run/attempts.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// Each value is a function of its key, so a run cannot tell whether an earlier one has added it.
std::map<uint64_t, bool>& known_starts() {
  static std::map<uint64_t, bool> starts;
  return starts;
}

bool try_first_start(const Scenario& resolved, StackPool& stacks) {
  bool is_worth_sharing = false;
  bool is_conclusive = false;
  for (Attempts attempts; attempts.next();) {
    Simulation simulation(resolved, /*seed=*/1, stacks, {}, nullptr, false);
    attempts.attach(simulation);
    const std::shared_ptr<CommandStart> start = simulation.setup().views->get<CommandStart>();
    start->pause = CommandStart::Pause::kAlways;
    start->is_trial = true;
    simulation.start();
    const bool is_running = run_to_end_of_start(simulation);
    simulation.finish();
    RunResult result;
    simulation.report(result);
    is_conclusive = is_running || result.verdict != Verdict::kInconclusive;
    is_worth_sharing = start->is_worth_sharing;
  }
  // The host may have cut the trial short.
  if (is_conclusive && host_shortage() == Shortage::kNone) note_start(resolved, is_worth_sharing);
  return is_worth_sharing;
}

}  // namespace

uint64_t seeds_per_start(const Scenario& resolved) {
  if (!subject_of(resolved).shares_starts) return 1;
  // A trial of the start must have no effect outside of its run.
  const bool has_effects = option_value(resolved, {"supervision", "shared_path"}) > 0 ||
                           option_value(resolved, {"show_stderr"}) > 0;
  return has_effects ? 1 : std::max(option_value(resolved, {"exec", "seeds_per_start"}), 1);
}

uint64_t first_seed_of_group(const Scenario& resolved, uint64_t seed) {
  return seed - (seed - 1) % seeds_per_start(resolved);
}

uint64_t key_of_start(const Scenario& resolved) {
  return hash_bytes(
      resolved.data.SerializeAsString(),
      hash_bytes(resolved.options->SerializeAsString(), inputs_of(resolved).host_key));
}

CommandStart start_of(const Scenario& resolved, uint64_t seed, StackPool& stacks) {
  using enum CommandStart::Pause;
  if (seed == 0 || seeds_per_start(resolved) == 1) return {.seed_of_start = seed, .seed = seed};
  if (seed == 1) return {.pause = kIfWorthSharing, .seed_of_start = seed, .seed = seed};
  const std::optional<bool> known = is_start_worth_sharing(resolved);
  if (known ? !*known : !try_first_start(resolved, stacks))
    return {.seed_of_start = seed, .seed = seed};
  return {.pause = kAlways, .seed_of_start = first_seed_of_group(resolved, seed), .seed = seed};
}

bool run_to_end_of_start(Simulation& simulation) {
  const std::shared_ptr<CommandStart> start = simulation.setup().views->get<CommandStart>();
  // The node measures the start's length from its boot, and by its own clock.
  const Time end = start->test ? kNever : kStart + CommandStart::kMaxLength + 1s;
  for (Time time = kStart; !start->has_ended && time < end;) {
    time += CommandStart::kLengthOfPause / 2;
    if (!simulation.run_until(time)) return false;
  }
  return true;
}

std::optional<bool> is_start_worth_sharing(const Scenario& resolved) {
  const auto known = known_starts().find(key_of_start(resolved));
  return known == known_starts().end() ? std::nullopt : std::optional(known->second);
}

void note_start(const Scenario& resolved, bool is_worth_sharing) {
  known_starts().emplace(key_of_start(resolved), is_worth_sharing);
}

bool shows_shared_start(const Tally& probes) {
  return std::ranges::any_of(probes, [](const auto& probe) {
    return probe.first == kEndOfStartProbe && probe.second > 0;
  });
}

}  // namespace seedbed
