// The values of a reply that a later request may use, such as ids and tokens.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

struct ReplyValue {
  std::string selection;  // as in a Capture
  std::string name;       // of its member, header, cookie or input; empty if it has none
  std::string text;       // a string without its quotes, or a number
};

// Of a large reply, only the first few thousand.
std::vector<ReplyValue> values_in(const Reply& reply);
// Nothing if the reply has no such value.
std::optional<std::string> selected(const Reply& reply, std::string_view selection);

}  // namespace seedbed::examples
