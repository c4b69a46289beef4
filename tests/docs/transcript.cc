#include "tests/docs/transcript.h"

#include <sstream>

#include "tests/pattern/pattern.h"

namespace seedbed::docs {
namespace {

constexpr std::string_view kAnything = "...";

std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines;
  std::istringstream in{std::string(text)};
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

// Replaces each number by 0. Columns move with the widths of numbers, so spaces count only once.
std::string without_numbers(std::string_view line) {
  static const Regex number(R"(\b[0-9a-f]{12}\b(-dirty|\+)?|0x[0-9a-f]+|[0-9]+([.,][0-9]+)*)");
  static const Regex spaces(" +");
  return spaces.replace(number.replace(line, "0"), " ");
}

bool fits(std::string_view shown, std::string_view line) {
  const size_t omission = shown.find(kAnything);
  if (omission == std::string_view::npos) return shown == line;
  if (!line.starts_with(shown.substr(0, omission))) return false;
  for (size_t rest = omission; rest <= line.size(); ++rest) {
    if (fits(shown.substr(omission + kAnything.size()), line.substr(rest))) return true;
  }
  return false;
}

}  // namespace

std::vector<Transcript> transcripts(std::string_view page) {
  const Regex needs("<!-- needs: (.*) -->");
  std::vector<Transcript> found;
  Transcript next;
  bool inside = false;
  for (const std::string& line : lines_of(page)) {
    if (line == "```console") {
      inside = true;
    } else if (inside && line == "```") {
      inside = next.numbers_vary = false;
    } else if (inside && line.starts_with("$ ")) {
      next.command = line.substr(2);
      found.push_back(next);
      next.prerequisite.clear();
    } else if (inside && !found.empty()) {
      found.back().output.push_back(line);
    } else if (line == "<!-- numbers vary -->") {
      next.numbers_vary = true;
    } else if (line == "<!-- full suite -->") {
      next.is_for_full_suite = true;
    } else if (RegexMatch match; needs.matches(line, &match)) {
      next.prerequisite += (next.prerequisite.empty() ? "(" : " && (") + match[1] + ")";
    }
  }
  return found;
}

std::string first_difference(const Transcript& transcript, std::string_view output) {
  const std::vector<std::string> lines = lines_of(output);
  const auto matches = [&](std::string_view shown, std::string_view line) {
    return transcript.numbers_vary ? fits(without_numbers(shown), without_numbers(line))
                                   : fits(shown, line);
  };
  size_t next = 0;
  bool skips = false;
  for (const std::string& shown : transcript.output) {
    if (shown == kAnything) {
      skips = true;
      continue;
    }
    while (skips && next < lines.size() && !matches(shown, lines[next])) ++next;
    if (next >= lines.size() || !matches(shown, lines[next])) return shown;
    ++next;
    skips = false;
  }
  if (!skips && next < lines.size()) return "(nothing more)";
  return {};
}

}  // namespace seedbed::docs
