// Joins the elements of a range into one string.
//
//   join_with(std::vector{1, 2, 3}, ", ")    // "1, 2, 3"
//
// fmt::join gives the same text, but instantiates fmt's formatters in each unit that uses it, which
// takes seconds. This function calls those that are compiled into the library.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace seedbed {

// Formats each element as "{}" does.
template <class Range>
std::string join_with(const Range& elements, std::string_view separator) {
  std::string text;
  std::string_view before;
  for (const auto& element : elements) {
    text += before;
    text += fmt::format("{}", element);
    before = separator;
  }
  return text;
}

// "a, b, c and 7 more"
template <class Range>
std::string join_first(const Range& elements, size_t shown) {
  std::string text;
  size_t count = 0;
  for (const auto& element : elements) {
    if (count++ < shown) text += fmt::format("{}{}", count == 1 ? "" : ", ", element);
  }
  return count <= shown ? text : fmt::format("{} and {} more", text, count - shown);
}

}  // namespace seedbed
