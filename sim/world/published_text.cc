#include "sim/world/published_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/core/join.h"
#include "sim/world/published_value.h"

namespace seedbed {

std::string published_text(const world::Published& variable) {
  constexpr int kMaxElements = 6;
  const auto form = static_cast<PublishedValue::Form>(variable.form());
  const int size = variable.number_size() + variable.text_size();
  std::vector<std::string> elements;
  if (size > kMaxElements) elements.push_back(fmt::format("{} more", size - kMaxElements));
  for (int i = std::max(size - kMaxElements, 0); i < size; ++i) {
    if (i >= variable.number_size()) {
      elements.push_back(fmt::format("\"{}\"", variable.text(i - variable.number_size())));
    } else if (form == PublishedValue::Form::kBool) {
      elements.emplace_back(variable.number(i) != 0 ? "true" : "false");
    } else {
      elements.push_back(std::to_string(variable.number(i)));
    }
  }
  const std::string value = join_with(elements, ", ");
  return variable.name() + " = " +
         (form == PublishedValue::Form::kList ? "[" + value + "]" : value);
}

}  // namespace seedbed
