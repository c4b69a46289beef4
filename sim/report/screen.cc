#include "sim/report/screen.h"

#include <algorithm>
#include <sstream>

#include "sim/history/printable.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

// Ink writes each change of colour as an escape that ends in 'm'.
std::string without_colours(std::string line) {
  for (size_t at = line.find('\x1b'); at != std::string::npos; at = line.find('\x1b', at))
    line.erase(at, std::min(line.find('m', at), line.size()) + 1 - at);
  return line;
}

}  // namespace

size_t height_of(const std::string& text) {
  size_t height = 0;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    height += 1 + (std::max<size_t>(display_width(without_colours(line)), 1) - 1) / report_width();
  return height;
}

}  // namespace seedbed
