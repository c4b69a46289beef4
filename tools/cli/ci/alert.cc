#include "tools/cli/ci/alert.h"

namespace seedbed {

SourceLine location_of(const Alert& alert) {
  return alert.source.file.empty() ? SourceLine{.file = alert.file, .line = 1} : alert.source;
}

std::string source_text(const SourceLine& source) {
  return source.file.empty() ? "" : "at " + source.file + ":" + std::to_string(source.line) + "\n";
}

std::string title_of(const Alert& alert) { return alert.subject + ": " + alert.rule; }

std::string body_of(const Alert& alert) {
  std::string text = alert.message;
  if (!alert.reproduce.empty()) text += "\nReproduce: " + alert.reproduce;
  if (!alert.page.empty()) text += "\nPage: " + alert.page;
  return text;
}

}  // namespace seedbed
