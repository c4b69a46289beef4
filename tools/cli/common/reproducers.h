// Finding, reading, printing and atomically writing reproducers.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/context.h"

namespace seedbed {

inline constexpr std::string_view kReproducerSuffix = ".repro";

// Returns the path of the stored reproducer named `wanted` ("raft.b01-commit-old-term"). If there
// is none, `wanted` is treated as a path and returned unchanged.
std::string find_reproducer(const std::string& wanted, const Context& context);

// Reads a reproducer by path or name. Throws ConfigError if it is unreadable or malformed.
Reproducer read_reproducer(const std::string& wanted, const Context& context);

// Like read_reproducer(), but parses `text`, which was already read from `path`.
Reproducer reproducer_in_text(std::string_view text, const std::string& path,
                              const Context& context);

// Whether a reproducer called `name` is stored.
bool is_kept(std::string_view name, const Context& context);

// Names a stored reproducer to suggest after a run of `scenario`: that of its mutant, or else of
// another planted bug of the protocol, preferably in the same scenario. Empty if there is none.
std::string kept_bug(const Scenario& scenario, const Context& context);

// Creates or replaces the file `path` atomically. Relative paths of programs are written relative
// to it. Call note_origin() (scenario_origin.h) first if `regress` is to find the scenario's file.
void write_reproducer(const std::string& path, const Reproducer& reproducer);

// Where a project keeps its reproducers, as seen from its root.
inline constexpr std::string_view kProjectReproducers = "scenarios/regressions";

// The default folder for reproducers: scenarios/regressions in the current directory if it exists,
// otherwise in the program's source tree.
std::filesystem::path regressions_directory(const Context& context);

// The path for a new reproducer called `name`: in the sub-folder of `directory` for its system if
// there is one, and else in `directory` itself.
std::filesystem::path place_in(const std::filesystem::path& directory, const std::string& name);

// The folder to replay by default: regressions_directory() or, if it does not exist, the
// reproducers installed with the program.
std::filesystem::path kept_reproducers(const Context& context);

// Formats a script as readable lines.
std::vector<std::string> schedule_of(const run::Script& script);

}  // namespace seedbed
