// The failed CHECK that is aborting the program, for the fatal signal handler.
#pragma once

namespace seedbed {

// The source text or message of the failed CHECK; null if none has failed.
extern constinit const char* last_check;

}  // namespace seedbed
