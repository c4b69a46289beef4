#include "tests/tidy/interface_rules.h"

#include <map>
#include <string>
#include <string_view>

#include "tests/pattern/pattern.h"
#include "tests/tidy/text.h"

namespace seedbed::tidy {
namespace {

constexpr std::string_view kManifest = "tools/dev/cmake/public_headers.txt";

bool is_for_users(std::string_view path) {
  return path.starts_with("docs/guide/") || path.starts_with("docs/reference/") ||
         path.starts_with("docs/examples/") || path.starts_with("nodes/") ||
         path.starts_with("exercises/");
}

// Our headers and schemas that `file` includes or, if it is a page, names. A generated header
// counts as its schema.
std::vector<std::string> headers_used_by(const SourceFile& file) {
  static const Regex kInclude(
      R"re((?:#include|import|import public) "((?:sim|protocols|tools)/.+)")re");
  static const Regex kPath(R"(((?:sim|protocols|tools)/[\w/]+\.h)\b)");
  std::vector<std::string> headers;
  for (const RegexMatch& match : kInclude.search_all(file.text)) {
    std::string header = match[1];
    if (header.ends_with(".pb.h")) header.replace(header.size() - 4, 4, "proto");
    headers.push_back(std::move(header));
  }
  if (file.path.ends_with(".md")) {
    for (const RegexMatch& match : kPath.search_all(file.text)) headers.push_back(match[1]);
  }
  return headers;
}

// Each header that users need, with the first file that needs it.
std::map<std::string, std::string> needed_headers(const std::vector<SourceFile>& tree) {
  static const Regex kSpec(R"(protocols/\w+/spec\.h)");
  std::map<std::string_view, const SourceFile*> files;
  for (const SourceFile& file : tree) files[file.path] = &file;
  std::map<std::string, std::string> needed;
  std::vector<const SourceFile*> users;
  for (const SourceFile& file : tree) {
    if (kSpec.matches(file.path)) needed[file.path] = "its protocol";
    if (kSpec.matches(file.path) || is_for_users(file.path)) users.push_back(&file);
  }
  for (size_t i = 0; i < users.size(); ++i) {
    for (const std::string& header : headers_used_by(*users[i])) {
      if (files.contains(header) && needed.try_emplace(header, users[i]->path).second)
        users.push_back(files.at(header));
    }
  }
  return needed;
}

}  // namespace

Findings check_public_interface(const std::vector<SourceFile>& tree) {
  std::map<std::string, std::string> unlisted = needed_headers(tree);
  Findings findings;
  const auto report = [&](int line, const std::string& message) {
    findings.push_back({std::string(kManifest), line, "public-interface", message});
  };
  for (const SourceFile& file : tree) {
    if (file.path != kManifest) continue;
    int number = 0;
    for (const std::string_view line : lines(file.text)) {
      ++number;
      if (line.empty() || line.starts_with('#') || unlisted.erase(std::string(line)) > 0) continue;
      report(number, std::string(line) + " is listed twice, or the manual does not need it");
    }
  }
  for (const auto& [header, user] : unlisted)
    report(0, std::string(header).append(" is missing; it is needed by ").append(user));
  return findings;
}

}  // namespace seedbed::tidy
