// Keeps what earlier runs have left in globals out of a verdict. A run that fails is repeated in a
// child process whose globals have their first values, as they have when its command is typed.
//
//   withdraw_if_globals_matter(result, rehearsal, [&] { return run_again(); });
//   note_changed_globals(result);
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "sim/run/verdict.h"

namespace seedbed {

// Counted as "PROBE: NAME" for each global that runs keep changing.
inline constexpr std::string_view kChangedGlobalProbe = "global left changed";

// Blocks. `run` repeats the run without its watchers. `rehearsal` is the same run, if this process
// has just made it for the first time. If the verdict rests on a global, the result becomes the
// pass of a new process. If a new process does not pass either, the result becomes inconclusive.
void withdraw_if_globals_matter(RunResult& result, const std::optional<RunResult>& rehearsal,
                                const std::function<RunResult()>& run);

void note_changed_globals(RunResult& result);

// "the global `metrics`", for those of these probes; empty if there are none.
std::string changed_globals_text(const Tally& probes);

}  // namespace seedbed
