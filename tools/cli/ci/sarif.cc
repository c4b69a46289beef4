#include "tools/cli/ci/sarif.h"

#include <fmt/format.h>

#include <set>
#include <string_view>
#include <utility>

#include "sim/core/hash.h"
#include "sim/history/formats/utf8.h"
#include "sim/os/secrets/secret_rules.h"
#include "tools/cli/ci/paths.h"
#include "tools/cli/common/json.h"

namespace seedbed {
namespace {

// In a message, "{0}" is a placeholder (section 3.11.5) and "[text](target)" is a link (3.11.6).
// Brackets stay as they are where they cannot form a link, so that commands can be copied.
Json sarif_message(std::string_view text) {
  const bool may_link = text.find("](") != std::string_view::npos;
  std::string escaped;
  for (const char c : as_utf8(text)) {
    if (c == '{' || c == '}') escaped += c;
    if (may_link && (c == '[' || c == ']' || c == '\\')) escaped += '\\';
    escaped += c;
  }
  return {{"text", std::move(escaped)}};
}

std::string sarif_uri(std::string_view path) {
  return (path.starts_with('/') ? "file://" : "") + percent_encoded(path, "/-._~");
}

Json sarif_rule(const Alert& alert, const Program& program) {
  const std::string help =
      alert.is_error
          ? "The message has a command that repeats the run, with a report of what went wrong."
          : "Nothing broke, but too little was tested. Hunt for longer, or change the scenario.";
  return {{"id", as_utf8(alert.rule)},
          {"shortDescription", sarif_message(alert.rule)},
          {"fullDescription", sarif_message(fmt::format("{} reports this of simulated runs: {}",
                                                        program.name, alert.rule))},
          {"help", sarif_message(help)}};
}

Json sarif_location(const SourceLine& place) {
  return {{"physicalLocation",
           {{"artifactLocation", {{"uri", sarif_uri(place.file)}}},
            {"region", {{"startLine", place.line}, {"endLine", place.line}}}}}};
}

Json sarif_result(const Alert& alert) {
  const uint64_t fingerprint =
      hash_bytes(alert.subject, hash_bytes(alert.rule, hash_bytes(alert.kind)));
  Json result = {{"ruleId", as_utf8(alert.rule)},
                 {"level", alert.is_error ? "error" : "warning"},
                 {"message", sarif_message(alert.subject + ": " + body_of(alert))},
                 {"locations", Json::array({sarif_location(location_of(alert))})},
                 // GitHub computes primaryLocationLineHash itself, and warns of any other value.
                 {"partialFingerprints", {{"seedbedFinding/v1", hash_text(fingerprint)}}},
                 {"properties", {{"kind", alert.kind}, {"reproduce", as_utf8(alert.reproduce)}}}};
  if (!alert.source.file.empty()) {
    Json subject = sarif_location({.file = alert.file, .line = 1});
    subject["message"] = sarif_message(alert.subject);
    result["relatedLocations"].push_back(std::move(subject));
  }
  for (const auto& [what, file] :
       {std::pair("The reproducer", alert.reproducer), std::pair("Its page", alert.page)}) {
    if (file.empty()) continue;
    result["attachments"].push_back(
        {{"description", sarif_message(what)},
         {"artifactLocation", {{"uri", sarif_uri(from_repository(file))}}}});
  }
  return result;
}

Json sarif_invocation(const Alerts& alerts) {
  Json invocation = {{"executionSuccessful", alerts.failure.empty()},
                     {"exitCode", alerts.exit_code}};
  if (!alerts.failure.empty()) {
    invocation["toolExecutionNotifications"].push_back(
        {{"level", "error"}, {"message", sarif_message(alerts.failure)}});
  }
  for (const std::string& warning : alerts.warnings) {
    invocation["toolExecutionNotifications"].push_back(
        {{"level", "warning"}, {"message", sarif_message(warning)}});
  }
  return invocation;
}

}  // namespace

std::string sarif_log(const Alerts& alerts, const Program& program) {
  Json rules = Json::array();
  Json results = Json::array();
  std::set<std::string> described;
  for (const Alert& alert : alerts.all) {
    if (described.insert(alert.rule).second) rules.push_back(sarif_rule(alert, program));
    results.push_back(sarif_result(alert));
  }
  const Json driver = {
      {"name", program.name}, {"version", program.revision}, {"rules", std::move(rules)}};
  // The run has no automationDetails, because they would override the category of an upload.
  const Json run = {{"tool", {{"driver", driver}}},
                    {"invocations", Json::array({sarif_invocation(alerts)})},
                    {"results", std::move(results)}};
  return dump(Json{{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
                   {"version", "2.1.0"},
                   {"runs", Json::array({run})}});
}

}  // namespace seedbed
