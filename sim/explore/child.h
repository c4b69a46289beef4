// Runs code under test in a child process, so that a crash does not kill the caller.
#pragma once

#include <functional>
#include <string>

namespace seedbed {

// Call in the child right after fork(). The child then dies with its parent, and on its own fatal
// signals, without a core file. Ctrl-C reaches every process of the terminal; only the parent
// handles it.
void become_child();

// Blocks. Runs `work` in a forked child and returns its result, or an empty string if it threw or
// died. The child's output goes to stderr.
std::string in_child(const std::function<std::string()>& work);

}  // namespace seedbed
