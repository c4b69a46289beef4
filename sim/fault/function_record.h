// FunctionRecord: what a run tells an explorer about the functions of its servers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace seedbed {

struct SeenFunction {
  std::string name;
  // How many reasons there are to try it less often than others, such as being part of a library.
  uint32_t remoteness = 0;
};

struct FunctionRecord {
  std::vector<SeenFunction> seen;   // by a survey; a name may occur several times
  uint64_t awaited = 0;             // how many candidates were awaited, from the first on
  std::vector<std::string> struck;  // the functions in which a fault began
};

}  // namespace seedbed
