// A process that runs code under test for this one, which may take it along.
#pragma once

#include <functional>
#include <string>

namespace seedbed {

// To be called first behind fork(). The child dies with its parent, and of whatever it does itself,
// without leaving a core file. Ctrl-C reaches every process of the terminal; the parent decides
// what it means.
void become_child();

// Blocks. What `work` returns in a fork of this process; empty if it threw or died. What it prints
// goes to stderr.
std::string in_child(const std::function<std::string()>& work);

}  // namespace seedbed
