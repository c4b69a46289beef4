// What this process has learnt about programs, to start them faster. It outlives runs, and a run is
// the same with it and without.
#pragma once

#include <memory>

#include "sim/os/supervisor/guest.h"

namespace seedbed::guest {

// Keeps a program that has just replaced itself with a fresh process, and has no private files.
void keep_for_reuse(std::unique_ptr<Guest> guest);
// A kept program with the same command and limits, or else a new one. Throws ChildFailure.
std::unique_ptr<Guest> start_or_reuse(GuestOptions options, Port& port);

// A program that is reused or exempt reads no files that a run sees. These keep what it read at its
// first start, and add that to the log of a later run.
void keep_inputs_of(const ChildCommand& command, const CallLog& log);
void add_kept_inputs(const ChildCommand& command, CallLog& log);

// Notes that `command` turned out not to need the supervisor.
void note_as_exempt(const ChildCommand& command);
bool is_known_as_exempt(const ChildCommand& command);

}  // namespace seedbed::guest
