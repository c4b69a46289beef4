// What this process has learnt about programs, to start them faster. It outlives runs, and a run is
// the same with it and without.
#pragma once

#include <memory>

#include "sim/guest/guest.h"

namespace seedbed::guest {

// Keeps a program that has just replaced itself with a fresh process, and has no private files.
void keep_for_reuse(std::unique_ptr<Guest> guest);
// A kept program with the same command and limits, or else a new one. Throws ChildFailure.
std::unique_ptr<Guest> start_or_reuse(GuestOptions options, Port& port);

// Notes that `command` turned out not to need the supervisor.
void note_as_exempt(const ChildCommand& command);
bool is_known_as_exempt(const ChildCommand& command);

}  // namespace seedbed::guest
