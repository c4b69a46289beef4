#include "sim/guest/root/ignore_rules.h"

#include <fnmatch.h>

#include <filesystem>
#include <set>
#include <utility>

#include "sim/core/strings.h"
#include "sim/guest/file_tree.h"

namespace seedbed::guest {
namespace {

enum class IgnoreMatch { kNone, kPerhapsBelow, kWhole };

IgnoreMatch match_names(const std::vector<std::string>& pattern,
                        const std::vector<std::string>& names) {
  std::set<size_t> positions{0};  // in the pattern, after the names so far
  for (const std::string& name : names) {
    std::set<size_t> next;
    for (auto at = positions.begin(); at != positions.end(); ++at) {
      if (*at == pattern.size()) return IgnoreMatch::kWhole;
      if (pattern[*at] == "**") {
        next.insert(*at);
        positions.insert(*at + 1);
      } else if (fnmatch(pattern[*at].c_str(), name.c_str(), 0) == 0) {
        next.insert(*at + 1);
      }
    }
    positions = std::move(next);
  }
  if (positions.contains(pattern.size())) return IgnoreMatch::kWhole;
  return positions.empty() ? IgnoreMatch::kNone : IgnoreMatch::kPerhapsBelow;
}

}  // namespace

IgnoreRules::IgnoreRules(std::string context, const std::vector<std::string>& patterns)
    : context_(std::move(context)) {
  for (const std::string& pattern : patterns) {
    const bool is_exception = pattern.starts_with('!');
    const std::filesystem::path path = "/" + pattern.substr(is_exception ? 1 : 0);
    Rule rule{split_words(path.lexically_normal().native(), "/"), is_exception};
    if (!rule.names.empty()) rules_.push_back(std::move(rule));
  }
}

bool IgnoreRules::ignores(const std::string& path, bool is_folder) const {
  if (rules_.empty() || !is_within(path, context_)) return false;
  const std::vector<std::string> names = split_words(path.substr(context_.size()), "/");
  bool is_ignored = false;
  for (const Rule& rule : rules_) {
    const IgnoreMatch match = match_names(rule.names, names);
    if (match == IgnoreMatch::kWhole) is_ignored = !rule.is_exception;
    if (match == IgnoreMatch::kPerhapsBelow && rule.is_exception && is_folder) is_ignored = false;
  }
  return is_ignored;
}

}  // namespace seedbed::guest
