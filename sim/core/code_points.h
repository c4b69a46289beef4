// The characters of UTF-8 and UTF-16, by Boost.Locale's header.
//
//   first_code_point("\xc3\xa9t")   // {.code = 0xe9, .size = 2}
#pragma once

#include <boost/locale/utf.hpp>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

namespace seedbed {

struct CodePoint {
  uint32_t code = 0;
  size_t size = 0;  // in units of the text; 0 if it begins with no well-formed character
};

template <class Unit = char>
CodePoint first_code_point(std::type_identity_t<std::basic_string_view<Unit>> text) {
  const Unit* at = text.data();
  const uint32_t code = boost::locale::utf::utf_traits<Unit>::decode(at, at + text.size());
  if (!boost::locale::utf::is_valid_codepoint(code)) return {};
  return {.code = code, .size = static_cast<size_t>(at - text.data())};
}

// The character of a pair of surrogates; 0 if they are no pair.
inline uint32_t code_of_pair(uint32_t high, uint32_t low) {
  const CodePoint both = first_code_point<char16_t>(
      std::u16string{static_cast<char16_t>(high), static_cast<char16_t>(low)});
  return both.size == 2 ? both.code : 0;
}

// Returns false, and appends nothing, if `code` is a surrogate or too large.
inline bool append_utf8(std::string& text, uint32_t code) {
  if (!boost::locale::utf::is_valid_codepoint(code)) return false;
  boost::locale::utf::utf_traits<char>::encode(code, std::back_inserter(text));
  return true;
}

}  // namespace seedbed
