#include "sim/programs/disk/file_pattern.h"

#include <string>
#include <utility>
#include <vector>

#include "sim/os/supervisor/data/storage.h"

namespace seedbed::programs {
namespace {

// Takes time in proportion to the product of the two lengths.
bool matches_glob(std::string_view pattern, std::string_view text) {
  std::vector<bool> matched(text.size() + 1);  // by length: the beginnings of `text` that match
  matched[0] = true;
  while (!pattern.empty()) {
    const bool spans_folders = pattern.starts_with("/**/");  // its last slash is left for later
    const size_t length = spans_folders ? 3 : pattern.starts_with("**") ? 2 : 1;
    std::vector<bool> next(matched.size());
    bool is_open = false;  // a wildcard that began earlier can reach this far
    for (size_t end = 0; end <= text.size(); ++end) {
      const bool precedes_slash = end < text.size() && text[end] == '/';
      if (spans_folders) {
        is_open |= matched[end] && precedes_slash;
        next[end] = is_open;
      } else if (pattern.front() == '*') {
        is_open |= matched[end];
        next[end] = is_open;
        is_open &= length == 2 || !precedes_slash;
      } else {
        next[end] = end > 0 && matched[end - 1] && text[end - 1] == pattern.front();
      }
    }
    matched = std::move(next);
    pattern.remove_prefix(length);
  }
  return matched.back();
}

}  // namespace

bool matches_file(std::string_view pattern, std::string_view path) {
  if (pattern.starts_with('/')) return matches_glob(pattern, path);
  if (pattern.find('/') == std::string_view::npos)
    return matches_glob(pattern, path.substr(path.rfind('/') + 1));
  return matches_glob(std::string(guest::kDataDirectory).append("/").append(pattern), path);
}

}  // namespace seedbed::programs
