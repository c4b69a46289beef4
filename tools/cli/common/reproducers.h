// Finding reproducers by name, and printing their scripts.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/replay/prepared_replay.h"
#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/context.h"

namespace seedbed {

// Returns the path of the stored reproducer named `wanted` ("raft.b01-commit-old-term"). If there
// is none, `wanted` is treated as a path and returned unchanged.
std::string find_reproducer(const std::string& wanted, const Context& context);

// Reads a reproducer by path or name, ready to repeat its run. Throws ConfigError.
Reproducer read_reproducer(const std::string& wanted, const Context& context);

// Whether a reproducer called `name` is stored.
bool is_kept(std::string_view name, const Context& context);

// Names a stored reproducer to suggest after a run of `scenario`: that of its mutant, or else of
// another planted bug of the protocol, preferably in the same scenario. Empty if there is none.
std::string kept_bug(const Scenario& scenario, const Context& context);

// Where `test` keeps reproducers, and where the guides put all others.
inline constexpr std::string_view kUsersReproducers = "seedbed_reproducers";
// Where a project of C++ protocols keeps them, as seen from its root.
inline constexpr std::string_view kProjectReproducers = "scenarios/regressions";

// The default folder for reproducers: scenarios/regressions in the current directory if it exists,
// otherwise in the program's source tree.
std::filesystem::path regressions_directory(const Context& context);

// The path for a new reproducer called `name`: in the sub-folder of `directory` for its system if
// there is one, and else in `directory` itself.
std::filesystem::path place_in(const std::filesystem::path& directory, const std::string& name);

// The folder to replay by default: regressions_directory() or, if it does not exist, the
// reproducers installed with the program. Those of Seedbed itself count only within its clone.
std::filesystem::path kept_reproducers(const Context& context);

}  // namespace seedbed
