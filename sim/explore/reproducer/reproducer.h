// Reproducers: runs as text, to be kept, edited, shrunk and replayed.
//
//   Reproducer reproducer = record(runner, scenario, 42, revision);   // run --record
//   write(to_text(reproducer));
//   Reproducer again = parse_reproducer(text, path, protocols);
//   RunResult result = replay(runner, again);
//   if (!result.stale.empty()) ...                                    // lines that match nothing
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {

namespace explore {
class ExecFinding;
class TestBuild;
}  // namespace explore

// How the user chose a scenario with programs, so that its present version can be loaded.
struct ScenarioOrigin {
  std::string file{};                   // empty if it is unknown, or if `by_name`
  bool by_name = false;                 // the scenario's name finds it from any directory
  std::vector<std::string> settings{};  // for set_fields()
  uint64_t hash = 0;                    // hash_of_scenario(); 0: it and `settings` are unknown
  std::shared_ptr<const explore::TestBuild> build{};      // null unless a suite built it
  std::shared_ptr<const explore::ExecFinding> finding{};  // null unless `exec` found it
  uint64_t written = 0;                                   // Scenario::written
};

// Of a scenario that is not resolved. It does not depend on directories, and is never 0.
uint64_t hash_of_scenario(const Scenario& scenario);
// Sets the two digests of `origin` to those of such a scenario.
void note_origin(ScenarioOrigin& origin, const Scenario& scenario);

struct Reproducer {
  Scenario scenario;  // resolved, with the mutant
  uint64_t seed = 0;
  run::Script script;

  // What it showed, where it was recorded.
  std::string about;
  std::string revision;
  uint64_t trace_hash = 0;
  std::string verdict;
  std::string check;
  std::string message;
  std::string passes_without;
  ScenarioOrigin origin{};
  // Of its programs. It is valid, and is stored, only while its light_hash equals `trace_hash`.
  trace::OutputDigest output{};
  Diagnosis diagnosis{};  // of `message`
  // Only of users' programs:
  trace::Manifest manifest{};  // may be empty
  bool is_edited = false;      // its script or scenario is not the one that was written
  std::string bundle{};        // the file that has its programs; empty: this machine
  bool is_renewed = false;     // it was fitted to programs that no longer had its failure
};

// True if `scenario`, which is not resolved, gives the runs that it gave at the recording.
bool is_recorded_from(const Reproducer& reproducer, const Scenario& scenario);

// Runs the seed with every choice logged. `result`, if given, receives what came out.
Reproducer record(Runner& runner, const Scenario& scenario, uint64_t seed,
                  std::string_view revision, RunResult* result = nullptr);

RunResult replay(Runner& runner, const Reproducer& reproducer, RunOptions options = {});

// Whether a run ended as the reproducer says: the same check broke in the same way or, if it names
// no check, the verdict is the same.
bool shows(const RunResult& result, const Reproducer& reproducer);

// Takes over what a run of it has shown.
void note_result(Reproducer& reproducer, const RunResult& result, std::string_view revision);

std::string to_text(const Reproducer& reproducer);
// The text for the file `path`. The relative paths of programs then hold from any directory.
std::string to_text(const Reproducer& reproducer, const std::string& path);
// ConfigError with place and line if the text is none, or names what this program does not know.
// If `place` is the path of the file, the programs are found from there.
Reproducer parse_reproducer(std::string_view text, std::string_view place,
                            std::span<const ProtocolSpec> protocols);

// Whether the text begins like a reproducer (and not like a trace).
bool looks_like_reproducer(std::string_view text);

}  // namespace seedbed
