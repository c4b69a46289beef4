// Regular expressions for tests. std::regex takes seconds to compile in each unit that uses it, so
// only pattern.cc does.
//
//   RegexMatch match;
//   if (Regex(R"(seed (\d+))").search(output, &match)) replay(match[1]);
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

struct RegexMatch {
  size_t position = 0;
  std::vector<std::string> groups;  // the whole match, then each group; "" if it took no part

  const std::string& operator[](size_t group) const { return groups.at(group); }
};

class Regex {
 public:
  // `pattern` has the syntax of ECMAScript. Throws if it is malformed.
  explicit Regex(const std::string& pattern);

  // True if all of `text` matches. On success, fills `match` if it is given.
  bool matches(std::string_view text, RegexMatch* match = nullptr) const;
  // True if a part of `text` matches. On success, fills `match` with the first such part.
  bool search(std::string_view text, RegexMatch* match = nullptr) const;
  std::vector<RegexMatch> search_all(std::string_view text) const;
  // Replaces each match. In `replacement`, $& is the match and $1 its first group.
  std::string replace(std::string_view text, const std::string& replacement) const;

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace seedbed
