#include "protocols/servers/invariants/logs.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <memory>

#include "protocols/servers/servers.pb.h"
#include "sim/check/payload.h"
#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/core/join.h"
#include "sim/core/utf8.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/node/log_limits.h"
#include "sim/programs/records/values.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/roles/program_roles.h"
#include "sim/world/log_line.pb.h"

namespace seedbed::servers {
namespace {

// A pattern that matches this note of Seedbed's can fail although the program prints nothing.
constexpr char kNoteOfExit[] = "(the program exited with status 1, and restarts in 100 ms)";

// A long line is shown from shortly before its first match.
std::string part_with_match(std::string_view line, const RE2& pattern) {
  constexpr size_t kContextBytes = 80;
  re2::StringPiece match;
  CHECK(pattern.Match({line.data(), line.size()}, 0, line.size(), RE2::UNANCHORED, &match, 1));
  const auto offset = static_cast<size_t>(match.data() - line.data());
  if (offset + match.size() <= programs::kMaxLogLineBytes || offset <= kContextBytes)
    return programs::one_line(line, programs::kMaxLogLineBytes);
  const size_t begin = start_of_character(line, offset - kContextBytes);
  return ".." + programs::one_line(line.substr(begin), 3 * kContextBytes);
}

class LogsCheck final : public programs::RecordsCheck {
 public:
  explicit LogsCheck(const Setup& setup) : RecordsCheck("NeverLogged", setup) {
    for (const wire::LogPattern& given : setup.options_as<wire::Options>().never_logged()) {
      const std::string by = given.role().empty() ? "" : " by " + given.role();
      rules_.push_back(
          {std::make_unique<RE2>(given.pattern(), RE2::Quiet),
           given.role(),
           {.name = programs::clean_name(fmt::format("never logged{}: {}", by, given.pattern())),
            .status = CheckStatus::kPass,
            .event = kNoEvent}});
    }
  }

  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override { return is_about<world::LogLine>(topic); }

  void on_event(const TraceEvent& event) override {
    const auto* line = payload_as<world::LogLine>(event);
    const run::Role* role = role_of(*run().setup().scenario, event.node);
    if (line == nullptr || role == nullptr) return;
    for (Rule& rule : rules_) {
      const bool applies = rule.role.empty() || rule.role == role->name();
      note_near_match(rule, applies, role->name(), line->text());
      if (applies && rule.result.status != CheckStatus::kViolation)
        judge(rule, event, line->text());
    }
  }

  // The pattern that occurred first comes first, because it is nearest to the mistake.
  std::vector<CheckResult> results() const override {
    std::vector<CheckResult> all;
    all.reserve(rules_.size());
    for (const Rule& rule : rules_) all.push_back(rule.result);
    std::ranges::stable_sort(all, {}, &CheckResult::event);
    return all;
  }

  Tally gap_signs() const override {
    RunEvidence evidence = near_matches_;
    for (const Rule& rule : rules_) {
      RoleCounts& counts = evidence.roles[rule.role];
      const bool is_about_notes = RE2::PartialMatch(kNoteOfExit, *rule.pattern);
      ++(is_about_notes ? counts.note_patterns : counts.log_patterns);
      if (!rule.role.empty()) ++counts.judges;
    }
    return encode_evidence(evidence);
  }

 private:
  struct Rule {
    std::unique_ptr<RE2> pattern;
    std::string role;
    CheckResult result;
  };

  // A line that the pattern's author has probably meant, and that is no finding.
  void note_near_match(const Rule& rule, bool applies, const std::string& role,
                       const std::string& line) {
    const std::string& text = rule.pattern->pattern();
    if (applies ? line.find(text) == std::string::npos || RE2::PartialMatch(line, *rule.pattern)
                : !RE2::PartialMatch(line, *rule.pattern))
      return;
    NearMatchCounts& counts = near_matches_.roles[role].near_matches[programs::clean_name(text)];
    (applies ? counts.literal_runs : counts.other_role_runs[rule.role]) = 1;
  }

  void judge(Rule& rule, const TraceEvent& event, const std::string& line) const {
    CheckResult& result = rule.result;
    ++result.evaluated;
    if (line == programs::kEndOfLongLog) {
      result.status = CheckStatus::kInconclusive;
      result.message = fmt::format("a part of the log of {} was not searched {}",
                                   run().name_with_role(event.node), line);
    } else if (RE2::PartialMatch(line, *rule.pattern)) {
      const std::string shown = part_with_match(line, *rule.pattern);
      result.status = CheckStatus::kViolation;
      result.message = fmt::format("{} logged: {}", run().name_with_role(event.node), shown);
      result.event = event.index;
      result.facts = {fact(event, "logs: " + shown)};
      result.contrast.diagnosis = {
          .cause = Cause::kLogged, .role = run().role(event.node), .output = shown};
    }
  }

  std::vector<Rule> rules_;
  RunEvidence near_matches_;
};

}  // namespace

CheckSpec check_of_logs() {
  return {"NeverLogged", "no log has a pattern of options.never_logged", Evidence::kWorld,
          [](const Setup& setup) -> std::unique_ptr<Checker> {
            if (setup.options_as<wire::Options>().never_logged().empty()) return nullptr;
            return std::make_unique<LogsCheck>(setup);
          }};
}

std::function<bool(std::string_view line)> filter_of_sought_lines(const Setup& setup) {
  std::vector<std::string> patterns;
  for (const wire::LogPattern& given : setup.options_as<wire::Options>().never_logged())
    patterns.push_back("(?:" + given.pattern() + ")");
  if (patterns.empty()) return {};
  return [any = join_with(patterns, "|"),
          compiled = std::shared_ptr<RE2>()](std::string_view line) mutable {
    const ChildDoor door;  // RE2 takes locks
    if (compiled == nullptr) compiled = std::make_shared<RE2>(any, RE2::Quiet);
    // Patterns that cannot be joined, such as two with the same name of a group, keep each line.
    return !compiled->ok() || RE2::PartialMatch({line.data(), line.size()}, *compiled);
  };
}

std::optional<Objection> objection_to_log_patterns(const Setup& setup) {
  const auto& patterns = setup.options_as<wire::Options>().never_logged();
  const auto& roles = setup.scenario->role();
  for (int i = 0; i < patterns.size(); ++i) {
    const wire::LogPattern& given = patterns[i];
    const auto objection = [&](std::string_view what) {
      return Objection{fmt::format("options.never_logged[{}]", i),
                       fmt::format("options.never_logged: the pattern '{}': {}",
                                   programs::clean_name(given.pattern()), what)};
    };
    if (!given.role().empty() && std::ranges::count(roles, given.role(), &run::Role::name) == 0)
      return objection(fmt::format("the scenario has no role '{}'", given.role()));
    const RE2 pattern(given.pattern(), RE2::Quiet);
    if (!pattern.ok()) return objection(programs::clean_name(pattern.error()));
    if (RE2::PartialMatch("", pattern)) return objection("it matches an empty text");
  }
  return std::nullopt;
}

}  // namespace seedbed::servers
