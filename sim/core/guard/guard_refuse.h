// What the guarded functions share. Private to guard*.cc.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/core/time.h"

namespace seedbed {

// Whether this program has the functions of guard_*.cc; naming these links them.
bool guard_symbols_linked();  // clocks, randomness, the environment
bool guard_doors_linked();    // what may fail
bool guard_locks_linked();    // what waits for another thread, if there is one
bool guard_exits_linked();    // what never returns

// Ends the run because `function` was called; `instead` says what to use, `from` where the call
// returns to. Only while the guard is up.
void refuse(std::string_view function, std::string_view instead, const void* from);

// What a refused clock shows, and refused randomness yields: nothing that the machine has a part
// in.
Time refused_time();
uint64_t refused_number();

}  // namespace seedbed
