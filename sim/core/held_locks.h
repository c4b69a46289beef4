// What the guard knows of the locks that a run holds. Private to sim/core.
#pragma once

namespace seedbed {

// Unlocks every mutex that was locked while the guard was up, and has not been unlocked. A crash
// unwinds nothing, so a static mutex would stay locked, and the next run would be refused it.
void unlock_mutexes_of_run();

// True while a run is in a function that pthread_once() has called.
bool is_in_once_function();

}  // namespace seedbed
