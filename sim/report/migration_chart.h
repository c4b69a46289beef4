// The plot of `seedbed analyze migration`: latency over time, with phases and write pauses marked.
//
//   file.write(to_svg(migration_chart(profile, "migration/calm, seed 1")));
//
// The chart's size is bounded, however many operations and migrations the profile has.
#pragma once

#include <string>

#include "sim/report/chart/chart.h"
#include "sim/report/migration_profile.h"

namespace seedbed {

// `run` names the run in the title.
Chart migration_chart(const MigrationProfile& profile, const std::string& run);

}  // namespace seedbed
