// Keeps the secrets among a command's arguments out of all that the command stores.
#pragma once

#include <string>
#include <vector>

namespace seedbed {

// For the arguments of a user's program. A note names the variable that a replay will need.
void name_secret_arguments(const std::vector<std::string>& arguments);
// The same for an argument of --set, which it returns as the loader needs it.
std::string setting_with_secrets(const std::string& setting);

}  // namespace seedbed
