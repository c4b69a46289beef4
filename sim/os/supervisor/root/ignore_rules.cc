#include "sim/os/supervisor/root/ignore_rules.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <filesystem>
#include <set>
#include <string_view>
#include <utility>

#include "sim/core/strings.h"
#include "sim/os/supervisor/file_tree.h"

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

// Docker takes a leading `**` before plain text for any beginning of a path, and a final one for
// any end. Each other one, with the slash after it, is nothing or any text that ends with a slash.
std::vector<std::string> plain_forms_of(std::string_view pattern) {
  constexpr size_t kMaxForms = 256;  // beyond them, a `**` inside a name matches nothing
  if (pattern.starts_with("**") && !pattern.starts_with("**/") &&
      pattern.find_first_of("*?[]\\", 2) == std::string_view::npos)
    return {"**/*" + std::string(pattern.substr(2))};
  std::vector<std::string> forms{""};
  const auto take = [&](size_t count, std::string_view replacement) {
    for (std::string& form : forms) form += replacement;
    pattern.remove_prefix(count);
  };
  while (!pattern.empty()) {
    if (pattern.starts_with("[!")) {
      take(2, "[\\!");  // only `^` negates a class
    } else if (!pattern.starts_with("**")) {
      const std::string_view character = pattern.substr(0, pattern.starts_with('\\') ? 2 : 1);
      take(character.size(), character);
    } else if (pattern == "**") {
      take(2, "*");
    } else {
      pattern.remove_prefix(pattern.starts_with("**/") ? 3 : 2);
      for (size_t i = forms.size(); i-- > 0;) {
        if (forms[i].empty() || forms[i].ends_with('/')) {
          forms[i] += "**/";
        } else if (forms.size() < kMaxForms) {
          forms.push_back(forms[i] + "*/**/");
        }
      }
    }
  }
  return forms;
}

}  // namespace

std::vector<std::string> plain_ignore_patterns(const std::vector<std::string>& patterns) {
  std::vector<std::string> plain;
  for (const std::string& pattern : patterns) {
    const std::string sign = pattern.starts_with('!') ? "!" : "";
    const std::filesystem::path path =
        "/" + std::string(without_blanks(std::string_view(pattern).substr(sign.size())));
    const std::string clean = path.lexically_normal();
    for (const std::string& form : plain_forms_of(without_blanks(clean, "/")))
      plain.push_back(fmt::format("{}/{}", sign, form));
  }
  return plain;
}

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
