// Text in an SVG, which has no layout of its own: escaping, and estimates of how wide a text is.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// Pixels for one column of text at the charts' font size. Generous, since the reader's font is
// not known.
inline constexpr double kSvgColumnWidth = 6.8;

// Any bytes as XML character data. Control characters, invalid UTF-8 and the code points that XML
// forbids become visible escapes.
std::string escaped_xml(std::string_view text);

// The estimated width of the escaped text, in pixels.
double svg_text_width(std::string_view text);

// At most `pixels` wide. Cuts the middle out, since long names often differ only at their end.
std::string shortened_to(std::string_view text, double pixels);

// Lines of at most `pixels`, broken after blanks and punctuation where possible.
std::vector<std::string> wrapped_to(std::string_view text, double pixels);

}  // namespace seedbed
