// Names the instances of a parameterised test, which would otherwise end in an index.
//
//   INSTANTIATE_TEST_SUITE_P(All, Scenarios, testing::Values("raft/calm"),
//                            [](const auto& info) { return parameter_name(info.param); });
#pragma once

#include <cctype>
#include <string>
#include <string_view>

namespace seedbed {

// Returns `text` with an underscore for each character that GoogleTest refuses in a name.
inline std::string parameter_name(std::string_view text) {
  std::string name(text);
  for (char& c : name) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0) c = '_';
  }
  return name;
}

}  // namespace seedbed
