// Where a piece of work was last seen on each server. A diagram shows what happened; when a
// transaction or a saga is stuck, what matters is which server handled it last.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/report/report.h"

namespace seedbed {

struct LastMentions {
  NodeId node{};
  // "4.691 s got Prepare n1.1.70 from n1; 4.694 s sent ... to n1 (12 times); 5.100 s crashed"
  std::string text;
};

// One entry for each server whose messages or writes name `topic`, sorted by id.
std::vector<LastMentions> last_mentions(const ReportInput& input, std::string_view topic);

}  // namespace seedbed
