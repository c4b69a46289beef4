#include "tests/pattern/pattern.h"

#include <iterator>
#include <regex>

namespace seedbed {
namespace {

RegexMatch copy_of(const std::cmatch& found) {
  return {.position = static_cast<size_t>(found.position()), .groups{found.begin(), found.end()}};
}

}  // namespace

struct Regex::Compiled {
  std::regex regex;
};

Regex::Regex(const std::string& pattern)
    : compiled_(std::make_shared<Compiled>(Compiled{std::regex(pattern)})) {}

bool Regex::matches(std::string_view text, RegexMatch* match) const {
  std::cmatch found;
  if (!std::regex_match(text.begin(), text.end(), found, compiled_->regex)) return false;
  if (match != nullptr) *match = copy_of(found);
  return true;
}

bool Regex::search(std::string_view text, RegexMatch* match) const {
  std::cmatch found;
  if (!std::regex_search(text.begin(), text.end(), found, compiled_->regex)) return false;
  if (match != nullptr) *match = copy_of(found);
  return true;
}

std::vector<RegexMatch> Regex::search_all(std::string_view text) const {
  std::vector<RegexMatch> all;
  for (std::cregex_iterator at(text.begin(), text.end(), compiled_->regex), end; at != end; ++at)
    all.push_back(copy_of(*at));
  return all;
}

std::string Regex::replace(std::string_view text, const std::string& replacement) const {
  std::string result;
  std::regex_replace(std::back_inserter(result), text.begin(), text.end(), compiled_->regex,
                     replacement);
  return result;
}

}  // namespace seedbed
