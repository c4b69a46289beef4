// The names under which traces of this protocol hold the events of sim/programs.
#pragma once

#include "protocols/maelstrom/maelstrom.pb.h"
#include "sim/programs/node/breakdown.h"

namespace seedbed::maelstrom {

using BreakdownProbe =
    programs::WireDialect<wire::Breakdown, wire::Breakdown::FAILED, wire::Breakdown::MISSPOKE,
                          wire::Breakdown::HAS_TIMERS, wire::Breakdown::NOT_TESTED>;

inline constexpr programs::Dialect kDialect{"maelstrom", "stderr", BreakdownProbe::emit,
                                            BreakdownProbe::read};

}  // namespace seedbed::maelstrom
