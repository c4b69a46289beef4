// What the user may have meant otherwise: a verdict that rests on a default which does not fit the
// system is a false alarm, or says less than it seems to.
//
//   opinion.message += unless(&history, options, opinion);
//   // ...; if "0" was there at first, it passes with --initial 0
#pragma once

#include <string>

#include "tools/cli/check/history.h"
#include "tools/cli/check/verdict.h"

namespace seedbed {

// A clause to be added to the message, or nothing. Options that were given are not called into
// question. `history` is as it was afterwards.
std::string unless(History* history, const HistoryCheckOptions& options, const Opinion& opinion);

}  // namespace seedbed
