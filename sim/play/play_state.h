// What the page knows about the whole of a played run: its faults, its failure, and its puzzle.
#pragma once

#include <optional>
#include <vector>

#include "sim/play/host.h"
#include "sim/play/listed_faults.h"
#include "sim/play/played_run.h"
#include "sim/play/puzzle.pb.h"

namespace seedbed::play {

// The event at which the first check breaks, if the run fails.
std::optional<EventIndex> failure_event(const PlayedRun& run);

// The `PlayFault`s of web/src/play/requests.ts.
Json play_faults(const std::vector<ListedFault>& faults);

// The `PlayState` of web/src/play/requests.ts, without the fields that the session adds:
// `version`, `can_undo`, `tour` and `next_puzzles`.
Json play_state(const PlayedRun& run, const std::optional<Puzzle>& puzzle);

}  // namespace seedbed::play
