// Makes rdtsc and cpuid trap in the supervisor as they do in its programs.
//
// The kernel reprograms the processor whenever it switches between two threads that differ in this,
// and in a virtual machine that makes a system call cost 36 instead of 10 microseconds. If Seedbed
// itself executes one of the instructions, as it does to read the precise clock, a handler of
// SIGSEGV lifts the traps.
#pragma once

namespace seedbed::guest {

// Both are cheap if there is nothing to change. A child process inherits the traps, so they must be
// lifted before any program starts that is not supervised.
void match_traps();
void lift_traps();

}  // namespace seedbed::guest
