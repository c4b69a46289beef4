// The runs of sim/report/shown_run.h, with the commands and remarks of this program's reports.
#pragma once

#include <memory>
#include <string_view>

#include "sim/report/shown_run.h"
#include "tools/cli/common/context.h"

namespace seedbed {

std::unique_ptr<ShownRun> show_run(Reproducer reproducer, bool has_script, std::string_view check,
                                   const Context& context);

// These return nullptr if no smaller run is needed or found.
std::unique_ptr<ShownRun> small_run_of(const Scenario& scenario, const RunResult& result,
                                       const Context& context);
std::unique_ptr<ShownRun> small_run_of(const Reproducer& whole, const RunResult& result,
                                       const Context& context);

}  // namespace seedbed
