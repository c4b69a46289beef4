// The variables of a program's environment.
#pragma once

#include <string>
#include <vector>

#include "sim/os/variables_type.h"

namespace seedbed {

Variables variables_of_process();

// True for the variables of a terminal or a login, which no supervised program gets.
bool describes_session(const std::string& name);

// Applies `changes`, which are those of ChildCommand::environment.
void apply_changes(const std::vector<std::string>& changes, Variables& variables);

// The file that `name` stands for on the PATH after `changes`; `name` itself if it has a slash or
// is not found. Relative folders of the PATH count from `directory`.
std::string find_on_path(const std::string& name, const std::string& directory,
                         const std::vector<std::string>& changes);

}  // namespace seedbed
