#include "sim/os/process/stderr_summary.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <sstream>

#include "sim/core/join.h"
#include "sim/os/process/crash_lines.h"

namespace seedbed {

std::vector<std::string> lines_without_indentation(const std::string& text) {
  std::vector<std::string> lines;
  if (text.empty()) return lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream >> std::ws, line);) lines.push_back(line);
  return lines;
}

// Some runtimes print the error at the top of a stack trace and others at its end, so both ends are
// kept.
std::string stderr_summary(const std::string& errors) {
  constexpr size_t kAtEachEnd = 3;
  std::vector<std::string> lines = lines_without_indentation(errors);
  std::erase_if(lines, [](const std::string& line) {
    return line.find_first_not_of("^~ ") == std::string::npos;
  });
  if (lines.size() > 2 * kAtEachEnd) {
    const size_t top = lines.front().starts_with("Traceback") ? 0 : kAtEachEnd;
    lines = crash_lines(lines, {.first = top, .last = kAtEachEnd});
  }
  constexpr size_t kMaxIndentation = 16;
  std::map<std::string, std::string> indentations;
  std::istringstream stream(errors);
  for (std::string line; std::getline(stream, line);) {
    const size_t size = std::min(line.find_first_not_of(" \t"), line.size());
    indentations[line.substr(size)] = line.substr(0, std::min(size, kMaxIndentation));
  }
  std::string text;
  for (const std::string& line : lines)
    text += (text.empty() ? "" : "\n") + indentations[line] + line.substr(0, 160);
  return text;
}

std::string quoted_output(std::string_view label, std::string_view lines) {
  if (lines.empty()) return "";
  return "; its " + std::string(label) + ": " +
         join_with(lines_without_indentation(std::string(lines)), " | ");
}

}  // namespace seedbed
