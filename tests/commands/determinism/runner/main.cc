// Runs every scenario with a few seeds and compares the hashes of the traces with the baseline.
// They must be the same whatever compiled this and wherever it runs; tools/test asks builds by
// several compilers, levels of optimisation, sanitizers and address layouts.
//
//   determinism_runner [--seeds N] [SCENARIO...]    seeds 1 to N (at most 10, the default)
//   determinism_runner --write [SCENARIO...]        instead: makes what runs do now the baseline
//   determinism_runner --last-of N [SCENARIO...]    instead: the first and the last of N runs in
//                                                   this process
//   determinism_runner --planted                    instead: one run of a protocol that leaks the
//                                                   order in which compilers evaluate arguments
//
// SCENARIO is a name or a folder: raft/calm, raft/ (default: all). Runs at the root
// of the repository. The first three seeds are run twice, and the second time in memory that is
// shifted and filled differently; a difference ends the program with exit code 1.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "protocols/registry.h"
#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"
#include "sim/core/sanitizers.h"
#include "sim/run/run.h"
#include "sim/trace/full_hash.h"
#include "tests/budget/processor_time.h"
#include "tests/commands/determinism/leaky/leaky.h"
#include "tests/commands/determinism/runner/baseline.h"

namespace seedbed {
namespace {

// The number of seeds that run twice. Under AddressSanitizer none do: it is slow, and has no arena.
constexpr uint64_t kRunAgain = sanitizers::kAddress ? 0 : 3;
constexpr const char* kBaseline = "tests/commands/determinism/baseline.txt";

std::string read_file(const std::filesystem::path& path) {
  std::ifstream file(path);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

// Watches from inside a run; what it allocates there must not stay there.
class HashOutside final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    RunArena::Outside outside;
    hash_.on_event(event);
  }
  uint64_t value() const { return hash_.value(); }

 private:
  FullHash hash_;
};

// What a run was, in a line for people and as a number.
struct RunTold {
  std::string line;
  uint64_t digest = 0;
};

RunTold told_run(Runner& runner, const Scenario& scenario, uint64_t seed, uint64_t salt) {
  HashOutside full;
  const RunResult result =
      runner.run(scenario, seed, {.watchers = {&full}, .salt = salt, .alternate = salt != 0});
  const std::string verdict(to_string(result.verdict));
  return {fmt::format("{} {} {:016x} {:016x} {} {}", scenario.name, seed, result.trace_hash,
                      full.value(), result.events, verdict),
          mix(mix(result.trace_hash, full.value()), hash_bytes(verdict))};
}

// "raft/calm" of scenarios/raft/calm.textproto.
std::string name_of(const std::filesystem::path& file) {
  return (file.parent_path().filename() / file.stem()).string();
}

// Those of these names (raft/calm) and folders (raft/), or all if there are none.
std::vector<Scenario> scenarios(const std::vector<std::string>& names,
                                const std::vector<ProtocolSpec>& protocols) {
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator("scenarios")) {
    // The hashes of real servers depend on the programs of the machine.
    if (entry.path().parent_path() == "scenarios/servers") continue;
    if (entry.path().extension() == ".textproto") files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  std::vector<Scenario> result;
  for (const auto& file : files) {
    const auto means = [&](const std::string& name) {
      return name.ends_with('/') ? name_of(file).starts_with(name) : name_of(file) == name;
    };
    if (!names.empty() && std::none_of(names.begin(), names.end(), means)) continue;
    result.push_back(parse_scenario(read_file(file), file.string(), file.string(), protocols));
  }
  return result;
}

int complain(std::string_view what, const std::string& line, const std::string& again) {
  fmt::print(stderr, "differs {}:\n  {}\n  {}\n", what, line, again);
  return 1;
}

// Empty if the runs differ from themselves.
std::vector<RunTold> run_seeds(Runner& runner, const Scenario& scenario, uint64_t seeds) {
  std::vector<RunTold> told;
  bool same = true;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    told.push_back(told_run(runner, scenario, seed, 0));
    if (seed > kRunAgain) continue;
    const RunTold again = told_run(runner, scenario, seed, 0x9e3779b9);
    if (told.back().line == again.line) continue;
    complain("when run again in other memory", told.back().line, again.line);
    same = false;
  }
  return same ? told : std::vector<RunTold>();
}

int compare_all(const std::vector<Scenario>& all, uint64_t seeds) {
  const Baseline baseline = Baseline::read(kBaseline);
  Runner runner;
  uint64_t runs = 0;
  uint64_t differences = 0;
  for (const Scenario& scenario : all) {
    const double began = processor_seconds();
    const std::vector<RunTold> told = run_seeds(runner, scenario, seeds);
    note_processor_time({.folder = "determinism",
                         .protocol = scenario.protocol->name,
                         .seconds = processor_seconds() - began,
                         .test = name_of(scenario.name)});
    if (told.empty()) ++differences;
    for (uint64_t seed = 1; seed <= told.size(); ++seed, ++runs) {
      if (baseline.agrees(name_of(scenario.name), seed, told[seed - 1].digest)) continue;
      fmt::print("not as in the baseline: {}\n", told[seed - 1].line);
      ++differences;
    }
  }
  if (differences > 0) {
    fmt::print(
        "differences: {}; if runs should do something else now: determinism_runner --write\n",
        differences);
  }
  fmt::print("{} runs of {} scenarios\n", runs, all.size());
  return all.empty() || differences != 0 ? 1 : 0;
}

int write_baseline(const std::vector<Scenario>& all) {
  Baseline baseline = Baseline::read(kBaseline);
  Runner runner;
  for (const Scenario& scenario : all) {
    const std::vector<RunTold> told = run_seeds(runner, scenario, Baseline::kSeeds);
    if (told.empty()) return 1;
    std::vector<uint64_t> digests;
    for (const RunTold& run : told) digests.push_back(run.digest);
    baseline.set(name_of(scenario.name), digests);
  }
  baseline.write(kBaseline);
  return 0;
}

// Between the first and the last run lie those of other seeds and in other memory.
int run_many(const std::vector<Scenario>& all, uint64_t runs) {
  Runner runner;
  int differences = 0;
  for (const Scenario& scenario : all) {
    const std::string first = told_run(runner, scenario, 1, 0).line;
    for (uint64_t i = 2; i < runs; ++i) {
      (void)runner.run(scenario, i, {.salt = i % 10 == 0 ? i : 0});
    }
    const std::string last = told_run(runner, scenario, 1, 0).line;
    if (first != last) differences += complain("when run last of many", first, last);
  }
  return all.empty() || differences != 0 ? 1 : 0;
}

int run_planted() {
  const std::vector<ProtocolSpec> protocols{leaky()};
  Scenario scenario = parse_scenario(
      "protocol: 'leaky' servers: 1 clients: 2 workload { kind: 'register' operations: 20 }",
      "planted/evaluation-order", "planted", protocols);
  set_mutant(scenario, "leak.evaluation-order");
  Runner runner;
  fmt::print("{}\n", told_run(runner, scenario, 1, 0).line);
  return 0;
}

int run_as_asked(const std::vector<std::string>& words) {
  const auto asks = [&](std::string_view option) { return !words.empty() && words[0] == option; };
  if (asks("--planted")) return run_planted();
  const bool counts = asks("--seeds") || asks("--last-of");
  const size_t options = counts ? 2 : asks("--write") ? 1 : 0;
  if (words.size() < options) throw ConfigError(words[0] + " takes a number");
  const uint64_t count = counts ? std::stoull(words[1]) : Baseline::kSeeds;

  const std::vector<ProtocolSpec> protocols = all_protocols();
  const std::vector<Scenario> all = scenarios({words.begin() + options, words.end()}, protocols);
  if (asks("--write")) return write_baseline(all);
  if (asks("--last-of")) return run_many(all, count);
  return compare_all(all, std::min(count, Baseline::kSeeds));
}

}  // namespace
}  // namespace seedbed

int main(int argc, char** argv) {
  try {
    return seedbed::run_as_asked({argv + 1, argv + argc});
  } catch (const seedbed::ConfigError& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 1;
  }
}
