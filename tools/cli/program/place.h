// Locates the program's data files, in a clone or an installation. No absolute path is compiled in.
#pragma once

#include <filesystem>

namespace seedbed {

// The scenarios of the clone that the program was built in. Empty if it is not there any more.
std::filesystem::path scenarios_of_the_clone();

// The installed scenarios: bin/seedbed finds share/seedbed/scenarios. Empty in a build tree.
std::filesystem::path installed_scenarios();

// Where an installed copy keeps the results of hunts: $XDG_STATE_HOME/seedbed/hunt.sqlite, which is
// ~/.local/state/seedbed/hunt.sqlite by default. Empty in a build tree, and for a user without a
// home directory.
std::filesystem::path installed_store();

}  // namespace seedbed
