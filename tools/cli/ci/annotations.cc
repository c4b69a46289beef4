#include "tools/cli/ci/annotations.h"

#include <fmt/format.h>

#include <sstream>
#include <string_view>
#include <vector>

#include "sim/history/printable.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

constexpr size_t kMaxAnnotations = 10;

// Percent-encodes the characters of `special`. Other control characters become visible escapes.
std::string command_escaped(const std::string& text, std::string_view special) {
  std::string result;
  std::istringstream lines(masked_quote(text));
  std::string_view separator;
  for (std::string line; std::getline(lines, line); separator = "%0A") {
    result += separator;
    for (const char c : printable(line)) {
      if (special.find(c) == std::string_view::npos) {
        result += c;
      } else {
        result += fmt::format("%{:02X}", static_cast<int>(c));
      }
    }
  }
  return result;
}

std::string command_data(const std::string& text) { return command_escaped(text, "%"); }
std::string command_property(const std::string& text) { return command_escaped(text, "%:,"); }

// `lines` are complete commands of one level.
std::string within_annotation_limit(std::vector<std::string> lines, std::string_view level) {
  if (lines.size() > kMaxAnnotations) {
    const size_t left_out = lines.size() - (kMaxAnnotations - 1);
    lines.resize(kMaxAnnotations - 1);
    lines.push_back(fmt::format("::{}::{} more are in the reports\n", level, left_out));
  }
  std::string text;
  for (const std::string& line : lines) text += line;
  return text;
}

}  // namespace

std::string github_annotations(const Alerts& alerts) {
  std::vector<std::string> errors;
  std::vector<std::string> warnings;
  if (!alerts.failure.empty()) {
    errors.push_back(fmt::format("::error::{}\n", command_data(alerts.failure)));
  }
  for (const Alert& alert : alerts.all) {
    const SourceLine place = location_of(alert);
    (alert.is_error ? errors : warnings)
        .push_back(fmt::format("::{} file={},line={},title={}::{}\n",
                               alert.is_error ? "error" : "warning", command_property(place.file),
                               place.line, command_property(title_of(alert)),
                               command_data(body_of(alert))));
  }
  return within_annotation_limit(errors, "error") + within_annotation_limit(warnings, "warning");
}

}  // namespace seedbed
