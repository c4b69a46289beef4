// Makes a reproducer of a run that has already happened.
#pragma once

#include <string_view>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// The reproducer of `result`, which is the last run of `runner` and has logged its choices.
Reproducer recording_of(const Runner& runner, const Scenario& scenario, const RunResult& result,
                        std::string_view revision);

}  // namespace seedbed
