// Reproducers as the verbs use them: found, read, shown, and written so that none is ever lost.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/context.h"

namespace seedbed {

inline constexpr std::string_view kReproducerSuffix = ".repro";

// Its path, if `wanted` is the name of a kept reproducer ("raft.b01-commit-old-term"); else
// `wanted` itself, which then is a path.
std::string find_reproducer(const std::string& wanted, const Context& context);

// By path or name. Throws ConfigError if it cannot be read or understood.
Reproducer read_reproducer(const std::string& wanted, const Context& context);

// The same for the text of the file `path`, which has been read already.
Reproducer reproducer_in_text(std::string_view text, const std::string& path,
                              const Context& context);

// Whether a reproducer of that name is kept.
bool is_kept(std::string_view name, const Context& context);

// The name of a kept reproducer that is worth looking at after a run of this scenario: of its
// mutant, if it has one; else of a planted bug of the protocol, shown in the same scenario if there
// is such a one. Empty: none is kept.
std::string kept_bug(const Scenario& scenario, const Context& context);

// The file appears under its name, or replaces what stood there, only when it is complete.
// Relative paths of programs are written relative to it. Call note_origin() (scenario_origin.h)
// first if `regress` is to find the scenario's file.
void write_reproducer(const std::string& path, const Reproducer& reproducer);

// Where a project keeps its reproducers, as seen from its root.
inline constexpr std::string_view kProjectReproducers = "scenarios/regressions";

// Where reproducers are kept if nobody says otherwise: scenarios/regressions below the current
// directory if it exists, and else that of the program's source tree.
std::filesystem::path regressions_directory(const Context& context);

// The path for a new reproducer with that file name: in the sub-folder of `directory` for its
// system if there is one, and else in `directory` itself.
std::filesystem::path place_in(const std::filesystem::path& directory, const std::string& name);

// Those to replay if nobody says which: of that folder or, if there is none, those that came with
// the program.
std::filesystem::path kept_reproducers(const Context& context);

// The lines of a script, as people read them.
std::vector<std::string> schedule_of(const run::Script& script);

}  // namespace seedbed
