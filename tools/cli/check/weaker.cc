#include "tools/cli/check/weaker.h"

#include <fmt/format.h>

#include "sim/check/isolation/isolation_level.h"
#include "sim/run/suggest.h"

namespace seedbed {

std::string_view to_string(Consistency consistency) {
  switch (consistency) {
    case Consistency::kLinearizable: return "linearizable";
    case Consistency::kSequential: return "sequential";
    case Consistency::kStaleness: break;
  }
  return "staleness";
}

Consistency consistency_from(std::string_view text) {
  std::vector<std::string> names;
  for (const Consistency one :
       {Consistency::kLinearizable, Consistency::kSequential, Consistency::kStaleness}) {
    if (text == to_string(one)) return one;
    names.emplace_back(to_string(one));
  }
  std::string all = "linearizable, sequential, staleness; of transactions: ";
  for (const LevelInfo& level : isolation_levels()) {
    names.emplace_back(level.name);
    all += (names.size() == 4 ? "" : ", ") + names.back();
  }
  throw ConfigError(unknown_name("consistency", text, names, all));
}

}  // namespace seedbed
