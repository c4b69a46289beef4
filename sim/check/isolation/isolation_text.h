// Anomalies in words. Private to isolation*.cc.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/check/isolation/circle.h"
#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

// What can be seen without an order of transactions.
ShownAnomaly show(const History& history, const Versions& versions,
                  const Versions::Anomaly& anomaly);
ShownAnomaly show(const History& history, const Versions& versions, const Circle& circle);

// `read` returned before any write of its value began.
ShownAnomaly show_early_read(const History& history, const Versions& versions,
                             const Versions::OpenRead& read);
// `level` is broken whichever writes the open reads `culprits` have found.
ShownAnomaly show_open_reads(const History& history, const Versions& versions,
                             std::span<const uint32_t> culprits, const LevelInfo& level);
// `level` is broken whichever appends the repeated list elements stand for. `example` refutes it
// under the likeliest assignment.
ShownAnomaly show_repeated_elements(const History& history, const Versions& versions,
                                    const ShownAnomaly& example, const LevelInfo& level);
// An anomaly of the kind kUnorderable, without transactions.
ShownAnomaly unorderable(const LevelInfo& level, std::string sentence);

}  // namespace seedbed
