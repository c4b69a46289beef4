// The user's requests as the page lists them, and those that it offers.
#pragma once

#include "sim/play/host.h"
#include "sim/play/played_run.h"

namespace seedbed::play {

// The `PlayRequest`s and the `RequestChoice`s of web/src/play/requests.ts.
Json listed_requests(const PlayedRun& run);
Json offered_requests(const PlayedRun& run);

}  // namespace seedbed::play
