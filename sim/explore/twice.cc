#include "sim/explore/twice.h"

#include <fmt/format.h>

#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "sim/explore/record.h"
#include "sim/explore/reproducer/recording.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/run/native/left_state.h"
#include "sim/trace/diff.h"

namespace seedbed {
namespace {

// In memory that is laid out and filled as this number says, on painted stacks.
RunOptions in_memory(uint64_t salt) { return {.salt = salt, .alternate = true}; }

constexpr uint64_t kOtherMemory = 0x9e3779b9;
constexpr uint64_t kThirdMemory = 0x7f4a7c15;

std::string record(Runner& runner, const Scenario& scenario, uint64_t seed, uint64_t salt) {
  std::string trace;
  record_run(
      runner, scenario, seed, {}, [&](std::string_view bytes) { trace += bytes; }, in_memory(salt));
  return trace;
}

std::string side_text(const DivergingSide& side) {
  return side.event ? fmt::format("\"{}\"", side.event->text) : "the end of the trace";
}

// `calls` says where the programs' system calls part.
std::string difference_in_events(Runner& runner, const Scenario& scenario, const RunResult& before,
                                 uint64_t second_hash, const std::string& calls) {
  // Where they part shows in traces only, so both once more: neither in memory as it was found,
  // for that now holds what the second run left.
  const std::string first = record(runner, scenario, before.seed, kOtherMemory);
  const std::string second = record(runner, scenario, before.seed, kThirdMemory);
  const auto split = diff_traces({first, "first run"}, {second, "second run"});
  if (!split) {
    return fmt::format("two runs gave the hashes {:016x} and {:016x}; two more did not differ{}{}",
                       before.trace_hash, second_hash, calls.empty() ? "" : "\n", calls);
  }
  return fmt::format("two runs part at event {}, in: {}; one has {}, the other {}\n{}{}",
                     split->position, split->fields, side_text(split->first),
                     side_text(split->second), calls, split->text());
}

}  // namespace

SecondRun compare_with_second_run(Runner& runner, const Scenario& scenario, const RunResult& before,
                                  const std::optional<std::string>& revision) {
  if (was_starved(before)) return {};
  const ProgramOutput output_before = output_of_run(scenario, before);
  RunOptions options = in_memory(kOtherMemory);
  options.log_choices = revision.has_value();
  const RunResult again = runner.run(scenario, before.seed, options);
  const auto calls = [&]() -> std::string {
    if (before.programs == nullptr || again.programs == nullptr) return "";
    const ProgramScope scope(scenario.inputs);
    return guest::first_difference(before.programs->log, again.programs->log);
  };
  if (again.trace_hash == before.trace_hash) {
    const ByteComparison bytes = compare_bytes(output_before, output_of_run(scenario, again));
    if (!bytes.fails() && revision)
      return {"", bytes, recording_of(runner, scenario, again, *revision)};
    if (!bytes.fails()) return {"", bytes};
    return {fmt::format("two runs have the same events, but {}\n{}", bytes.difference, calls()),
            bytes};
  }
  if (was_starved(again)) return {};
  if (exceeded_a_limit(before) && exceeded_a_limit(again)) return {};
  std::string difference =
      difference_in_events(runner, scenario, before, again.trace_hash, calls());
  if (const std::string globals = changed_globals_text(again.probes); !globals.empty())
    difference.insert(0, fmt::format("runs leave {} changed, and ", globals));
  return {std::move(difference), {}};
}

std::string difference_when_run_again(Runner& runner, const Scenario& scenario,
                                      const RunResult& before) {
  return compare_with_second_run(runner, scenario, before).difference;
}

bool is_run_twice(uint64_t seed, uint32_t permille) {
  return Ratio::permille(permille).holds(scramble(seed ^ 0x2222));
}

}  // namespace seedbed
