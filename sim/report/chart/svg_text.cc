#include "sim/report/chart/svg_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/history/printable.h"
#include "sim/report/html.h"

namespace seedbed {
namespace {

// At least 4, so that every line takes a whole character and a cut text keeps one.
size_t columns_in(double pixels) {
  return static_cast<size_t>(std::max(pixels / kSvgColumnWidth + 1e-6, 4.0));
}

}  // namespace

std::string escaped_xml(std::string_view text) {
  std::string escaped = escaped_html(text);
  for (const auto& [forbidden, escape] :
       {std::pair("\xef\xbf\xbe", "\\ufffe"), std::pair("\xef\xbf\xbf", "\\uffff")}) {
    for (size_t at = escaped.find(forbidden); at != std::string::npos;
         at = escaped.find(forbidden, at)) {
      escaped.replace(at, 3, escape);
    }
  }
  return escaped;
}

double svg_text_width(std::string_view text) {
  return static_cast<double>(display_width(printable(text))) * kSvgColumnWidth;
}

std::string shortened_to(std::string_view text, double pixels) {
  std::string shown = printable(text);
  const size_t columns = columns_in(pixels);
  if (display_width(shown) <= columns) return shown;
  return fmt::format("{}…{}", leading_columns(shown, (columns - 1) / 2),
                     trailing_columns(shown, columns / 2));
}

std::vector<std::string> wrapped_to(std::string_view text, double pixels) {
  const std::string shown = printable(text);
  std::vector<std::string> lines;
  for (std::string_view rest = shown; !rest.empty();) {
    std::string_view line = leading_columns(rest, columns_in(pixels));
    if (line.size() < rest.size()) {
      size_t end = line.rfind(' ');
      if (end == std::string_view::npos) end = line.find_last_of("/_,");
      if (end != std::string_view::npos) line = line.substr(0, end + 1);
    }
    lines.emplace_back(line);
    rest.remove_prefix(line.size());
  }
  return lines;
}

}  // namespace seedbed
