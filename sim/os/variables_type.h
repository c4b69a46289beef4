// The variables of an environment, by name.
#pragma once

#include <map>
#include <string>

namespace seedbed {

using Variables = std::map<std::string, std::string>;

}  // namespace seedbed
