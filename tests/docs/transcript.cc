#include "tests/docs/transcript.h"

#include <sstream>

namespace seedbed::docs {
namespace {

constexpr std::string_view kAnything = "...";

std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines;
  std::istringstream in{std::string(text)};
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

bool fits(std::string_view shown, std::string_view line) {
  if (!shown.ends_with(kAnything)) return shown == line;
  return line.starts_with(shown.substr(0, shown.size() - kAnything.size()));
}

}  // namespace

std::vector<Transcript> transcripts(std::string_view page) {
  std::vector<Transcript> found;
  bool inside = false;
  for (const std::string& line : lines_of(page)) {
    if (line == "```console") {
      inside = true;
    } else if (line == "```") {
      inside = false;
    } else if (inside && line.starts_with("$ ")) {
      found.push_back({.command = line.substr(2)});
    } else if (inside && !found.empty()) {
      found.back().output.push_back(line);
    }
  }
  return found;
}

std::string first_difference(const Transcript& transcript, std::string_view output) {
  const std::vector<std::string> lines = lines_of(output);
  size_t next = 0;
  bool skips = false;
  for (const std::string& shown : transcript.output) {
    if (shown == kAnything) {
      skips = true;
      continue;
    }
    while (skips && next < lines.size() && !fits(shown, lines[next])) ++next;
    if (next >= lines.size() || !fits(shown, lines[next])) return shown;
    ++next;
    skips = false;
  }
  if (!skips && next < lines.size()) return "(nothing more)";
  return {};
}

}  // namespace seedbed::docs
