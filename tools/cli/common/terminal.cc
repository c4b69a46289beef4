#include "tools/cli/common/terminal.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>

namespace seedbed {
namespace {

constexpr size_t kWidest = 120;  // longer lines are hard to read

std::string_view variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string_view() : value;
}

// Of the terminal that shows what is printed, perhaps through a pager.
size_t columns_of_reader() {
  winsize size{};
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    if (ioctl(stream, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
      return std::clamp<size_t>(size.ws_col, 60, kWidest);
    }
  }
  // Nobody's terminal: a pager or a build server may say how wide it is.
  size_t said = 0;
  const std::string_view columns = variable("COLUMNS");
  std::from_chars(columns.data(), columns.data() + columns.size(), said);
  return said == 0 ? 0 : std::clamp<size_t>(said, 60, kWidest);
}

}  // namespace

Terminal Terminal::detect() {
  Terminal terminal;
  const bool dumb = variable("TERM") == "dumb";
  terminal.colour = isatty(STDOUT_FILENO) && !dumb && variable("NO_COLOR").empty();
  terminal.moving_progress = isatty(STDERR_FILENO) && !dumb;
  winsize size{};
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) terminal.width = size.ws_col;
  if (const size_t columns = columns_of_reader(); columns > 0) terminal.report_width = columns;
  return terminal;
}

std::string Terminal::paint(Colour wanted, std::string_view text) const {
  if (!colour || wanted == Colour::kPlain) return std::string(text);
  const std::string_view code = wanted == Colour::kGreen    ? "32;1"
                                : wanted == Colour::kRed    ? "31;1"
                                : wanted == Colour::kYellow ? "33;1"
                                : wanted == Colour::kBold   ? "1"
                                                            : "2";
  return fmt::format("\x1b[{}m{}\x1b[0m", code, text);
}

}  // namespace seedbed
