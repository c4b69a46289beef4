// What a hunt found, as JUnit's XML, which build servers read.
#pragma once

#include <string>

#include "tools/cli/hunt/report.h"

namespace seedbed {

// A suite for each scenario; in it a case for each check of the protocol, so that histories of a
// case make sense, and cases for what is no check: that runs end ("runs to its end"), that they are
// the same twice ("deterministic"), and that the campaign tried what it should ("coverage").
// A check fails if it broke in a run that is a finding. It passes if it held in some run and broke
// in none. Every other case is skipped, with the reason. A hunt that is inconclusive or incomplete
// has one more case, which says so.
std::string junit_xml(const Hunt& hunt, const Context& context);

}  // namespace seedbed
