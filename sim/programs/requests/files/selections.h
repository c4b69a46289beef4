// The paths into a JSON reply, as JSONPath, JavaScript and jq write them.
//
//   json_selection(R"(.data[0]["first name"])")   // "$.data[0]['first name']"
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::examples::files {

struct PathStep {
  std::string key;
  bool is_index = false;
};

// `path` has no root. Nothing if it has more than keys and indexes, such as a filter or a call.
std::optional<std::vector<PathStep>> steps_of_path(std::string_view path);
// The same as a Capture's selection.
std::optional<std::string> json_selection(std::string_view path);

// The last word of `path` that can name a variable, or "value".
std::string last_key(std::string_view path);

}  // namespace seedbed::examples::files
