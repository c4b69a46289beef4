#include "sim/programs/requests/files/selections.h"

#include <algorithm>

#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

bool is_key_character(char c) { return is_letter_or_digit(c) || c == '_'; }

// Removes the first step from `path`.
std::optional<PathStep> take_step(std::string_view& path) {
  if (path.starts_with("?.")) path.remove_prefix(1);
  if (path.starts_with(".[")) path.remove_prefix(1);
  if (path.size() < 2 || !contains(".[", path[0])) return std::nullopt;
  const bool has_brackets = path[0] == '[';
  path.remove_prefix(1);
  PathStep step;
  if (contains("\"'", path[0])) {
    step.key = before(path.substr(1), path.substr(0, 1));
    if (path.size() < step.key.size() + 2 || contains(step.key, '\'')) return std::nullopt;
    path.remove_prefix(step.key.size() + 2);
  } else {
    const auto is_of_key = [](char c) {
      return is_key_character(c) || contains("-@$", c) || static_cast<unsigned char>(c) > 127;
    };
    step.key.assign(path.begin(), std::ranges::find_if_not(path, is_of_key));
    step.is_index = is_number(step.key);
    if (step.key.empty() || (has_brackets && !step.is_index)) return std::nullopt;
    path.remove_prefix(step.key.size());
  }
  if (has_brackets && !path.starts_with(']')) return std::nullopt;
  path.remove_prefix(has_brackets ? 1 : 0);
  return step;
}

}  // namespace

std::optional<std::vector<PathStep>> steps_of_path(std::string_view path) {
  std::vector<PathStep> steps;
  while (!path.empty() && path != ".") {
    std::optional<PathStep> step = take_step(path);
    if (!step) return std::nullopt;
    steps.push_back(std::move(*step));
  }
  return steps;
}

std::optional<std::string> json_selection(std::string_view path) {
  const std::optional<std::vector<PathStep>> steps = steps_of_path(path);
  if (!steps) return std::nullopt;
  std::string selection = "$";
  for (const auto& [key, is_index] : *steps) {
    const bool is_plain = !key.empty() && std::ranges::all_of(key, is_key_character);
    selection += is_index ? "[" + key + "]" : is_plain ? "." + key : "['" + key + "']";
  }
  return selection;
}

std::string last_key(std::string_view path) {
  const auto last = std::find_if(path.rbegin(), path.rend(), is_letter);
  const auto first = std::find_if_not(last, path.rend(), is_key_character);
  if (last == path.rend()) return "value";
  return {first.base(), std::find_if_not(last.base(), path.end(), is_key_character)};
}

}  // namespace seedbed::examples::files
