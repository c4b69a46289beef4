// Hints at options that would change a verdict. A default that does not fit the system under test
// causes a false alarm, or a pass that proves less than it seems to.
//
//   opinion.message += unless(&history, options, opinion);
//   // ...; if "0" was there at first, it passes with --initial 0
#pragma once

#include <string>

#include "tools/cli/check/history.h"
#include "tools/cli/check/verdict.h"

namespace seedbed {

// Returns a clause to append to the message, or an empty string. Only options that the user did not
// set are varied. `history` is restored before returning.
std::string unless(History* history, const HistoryCheckOptions& options, const Opinion& opinion);

}  // namespace seedbed
