// Text from anywhere, escaped for HTML and SVG.
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

// Bytes that are not printable ASCII become question marks.
std::string escaped_html(std::string_view text);

}  // namespace seedbed
