// The set-up of a node: its files, its set-up commands, and its readiness test. All functions
// block, and end the run if the set-up fails or takes too long.
#pragma once

#include <string>
#include <string_view>

#include "sim/programs/node/machine.h"

namespace seedbed::programs {

// True if the scenario has a set-up phase that is not over yet.
bool is_setting_up(const Machine& machine);
// The time until the set-up phase must be over; kForever after that phase.
Duration time_left_for_setup(const Machine& machine);
// Ends the run because that time has passed. Sets the cause of `late`, and what was due.
[[noreturn]] void fail_as_late(Machine& machine, Breakdown late);

// A command of the node's role, with its placeholders filled in.
JobOptions job_of_role(const Machine& machine, std::string_view command);

// Writes the role's files and runs its set-up commands: at the node's first start, and after its
// disk has been emptied.
void prepare_node(Machine& machine);
// The disk is as at first, so prepare_node() must repeat a set-up that wrote to it. Does not block.
void forget_setup_on_disk(const Machine& machine);

// Repeats the role's readiness test until it succeeds. `program` is the node's main job, or null
// for a client. When all nodes are ready, the first server runs the scenario's set-up commands, and
// ends the set-up phase. Returns at once after that phase.
void announce_when_ready(Machine& machine, const Job* program);

// Reports that `job` has failed, as "`COMMAND` exited with status 1". If a fault of the disk
// explains the failure, the node stops and is started again later. Otherwise the run ends.
[[noreturn]] void fail_with(Machine& machine, const Job& job, std::string due = {});

}  // namespace seedbed::programs
