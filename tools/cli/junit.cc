#include "tools/cli/junit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/explore/expectation.h"
#include "sim/explore/groups.h"
#include "sim/history/formats/utf8.h"
#include "sim/report/text.h"
#include "sim/run/simulation.h"

namespace seedbed {

namespace fs = std::filesystem;

std::string xml_text(std::string_view text) {
  std::string result;
  for (const char c : as_utf8(text)) {
    switch (c) {
      case '&': result += "&amp;"; break;
      case '<': result += "&lt;"; break;
      case '>': result += "&gt;"; break;
      case '"': result += "&quot;"; break;
      case '\n':
      case '\t': result += c; break;
      default: result += static_cast<unsigned char>(c) < 0x20 || c == 0x7f ? '?' : c;
    }
  }
  return result;
}

namespace {

struct Case {
  std::string name;
  std::string tag;  // "failure", "error", "skipped"; empty: it passed
  std::string type;
  std::string message;
  std::string text;
};

constexpr std::string_view kEnds = "runs to its end";
constexpr std::string_view kDeterministic = "deterministic";
constexpr std::string_view kConclusive = "conclusive";

// The case that a finding belongs to.
std::string case_of(const CampaignFinding& finding) {
  if (finding.verdict == "nondeterminism") return std::string(kDeterministic);
  if (finding.verdict == to_string(Verdict::kInconclusive)) return std::string(kConclusive);
  return finding.check.empty() ? std::string(kEnds) : finding.check;
}

// As seen from the root of the repository that holds it; as it is if none does.
std::string from_repository(const std::string& path) {
  std::error_code ignored;
  fs::path folder = fs::path(path).parent_path();
  for (; folder.has_relative_path(); folder = folder.parent_path()) {
    if (fs::exists(folder / ".git", ignored)) return fs::path(path).lexically_relative(folder);
  }
  return path;
}

// A build server has another checkout of the same repository than whoever reads the results.
std::string reproduce(Selection selection, const CampaignFinding& finding, const Context& context) {
  selection.program = shell_word(from_repository(context.command()));
  if (selection.where.find(selection.file) != std::string::npos) {
    selection.arguments = shell_word(from_repository(selection.file)) + selection.options;
  }
  return reproduce_line(selection, finding);
}

void add(std::vector<Case>& cases, const Group& group, const Selection& selection,
         const Context& context) {
  const CampaignFinding& finding = *group.first;
  const std::string name = case_of(finding);
  auto known =
      std::find_if(cases.begin(), cases.end(), [&](const Case& one) { return one.name == name; });
  if (known == cases.end()) known = cases.insert(cases.end(), {.name = name});
  const std::string command = reproduce(selection, finding, context);
  if (known->tag.empty() || known->text.empty()) {
    known->tag = name == kConclusive ? "skipped" : name == kDeterministic ? "error" : "failure";
    known->type = finding.verdict;
    known->message = fmt::format("{}. Reproduce: {}", finding.message, command);
  }
  known->text += fmt::format(
      "{}, the first is {}{}\n{}\n{}\n", count_text(group.count, "seed"), seed_text(finding.seed),
      group.faults.empty() ? "" : fmt::format(", all under {}", fmt::join(group.faults, ", ")),
      finding.message, command);
}

// Each finding belongs to one case, whatever else broke in the same run.
void add_findings(std::vector<Case>& cases, const Hunt& hunt, size_t scenario,
                  const Context& context) {
  std::map<std::string, std::vector<CampaignFinding>> by_case;
  for (const CampaignFinding& finding : hunt.result.findings) {
    if (finding.scenario == scenario) by_case[case_of(finding)].push_back(finding);
  }
  for (const auto& [name, findings] : by_case) {
    for (const Group& group : group_findings(findings)) {
      add(cases, group, hunt.selections[scenario], context);
    }
  }
}

// Whether a check looked at something in any run. What a store of an earlier release kept does not
// say so, and is believed.
bool ever_ran(const CheckSpec& check, const Hunt& hunt, size_t scenario) {
  const ScenarioTotals& totals = hunt.result.scenarios[scenario];
  if (count_of(totals.looked, check.name) > 0) return true;
  return totals.looked.empty() && hunt.result.runs_before > 0;
}

// Of a hunt that is not whole, no case may look as if all seeds had been judged.
void add_what_stopped_it(std::vector<Case>& cases, const Hunt& hunt) {
  const bool interrupted = hunt.result.interrupted;
  if (!has_failed(hunt.result) && !interrupted && hunt.result.runs > 0) return;
  const auto ends =
      std::find_if(cases.begin(), cases.end(), [](const Case& one) { return one.name == kEnds; });
  if (!ends->tag.empty()) return;
  ends->tag = "error";
  ends->type = has_failed(hunt.result) ? "failure" : interrupted ? "interrupted" : "nothing";
  ends->message = has_failed(hunt.result) ? why_it_failed(hunt)
                  : interrupted           ? "the hunt was interrupted"
                                          : "no seed was run";
}

std::vector<Case> cases_of(const Hunt& hunt, size_t scenario, const Context& context) {
  const Selection& selection = hunt.selections[scenario];
  std::vector<Case> cases;
  const Setup setup = make_setup(selection.scenario);
  for (const CheckSpec& check : selection.scenario.protocol->checks) {
    Case& added = cases.emplace_back(Case{.name = check.name});
    const bool asked = check.make(setup) != nullptr;
    if (asked && ever_ran(check, hunt, scenario)) continue;
    added.tag = "skipped";
    added.message =
        asked ? "it looked at nothing in these runs" : "this scenario does not ask for it";
  }
  for (const std::string_view name : {kEnds, kDeterministic, kConclusive}) {
    cases.push_back({.name = std::string(name)});
  }
  add_findings(cases, hunt, scenario, context);
  add_what_stopped_it(cases, hunt);
  Case coverage{.name = "coverage"};
  for (const std::string& sentence : hunt.result.missing) {
    if (!sentence.starts_with(selection.scenario.name + ":")) continue;
    coverage.tag = "skipped";  // nothing broke: the hunt was too short to say more
    if (coverage.message.empty()) coverage.message = sentence;
    coverage.text += sentence + "\n";
  }
  cases.push_back(coverage);
  return cases;
}

uint64_t count(const std::vector<Case>& cases, std::string_view tag) {
  return static_cast<uint64_t>(
      std::count_if(cases.begin(), cases.end(), [&](const Case& one) { return one.tag == tag; }));
}

std::string counts(const std::vector<Case>& cases, const CampaignResult& result) {
  return fmt::format("tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\" time=\"{:.3f}\"",
                     cases.size(), count(cases, "failure"), count(cases, "error"),
                     count(cases, "skipped"),
                     std::chrono::duration<double>(result.elapsed).count());
}

std::string case_xml(const std::string& suite, const std::string& file, const Case& one) {
  const std::string head = fmt::format("    <testcase classname=\"{}\" file=\"{}\" name=\"{}\"",
                                       xml_text(suite), xml_text(file), xml_text(one.name));
  if (one.tag.empty()) return head + "/>\n";
  const std::string type =
      one.tag == "skipped" ? "" : fmt::format(" type=\"{}\"", xml_text(one.type));
  return fmt::format("{}>\n      <{}{} message=\"{}\">{}</{}>\n    </testcase>\n", head, one.tag,
                     type, xml_text(one.message), xml_text(one.text), one.tag);
}

}  // namespace

std::string junit_xml(const Hunt& hunt, const Context& context) {
  std::vector<Case> all;
  std::string suites;
  for (size_t i = 0; i < hunt.selections.size(); ++i) {
    const Scenario& scenario = hunt.selections[i].scenario;
    const std::string name =
        scenario.mutant.empty() ? scenario.name : scenario.name + " " + scenario.mutant;
    const std::vector<Case> cases = cases_of(hunt, i, context);
    suites += fmt::format("  <testsuite name=\"{}\" {}>\n    <properties>\n", xml_text(name),
                          counts(cases, hunt.result));
    for (const auto& [property, value] :
         {std::pair<std::string_view, std::string>{"revision", context.program.revision},
          {"seeds", seeds_text(hunt)}}) {
      suites +=
          fmt::format("      <property name=\"{}\" value=\"{}\"/>\n", property, xml_text(value));
    }
    suites += "    </properties>\n";
    for (const Case& one : cases)
      suites += case_xml(name, from_repository(hunt.selections[i].file), one);
    suites += "  </testsuite>\n";
    all.insert(all.end(), cases.begin(), cases.end());
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"{} hunt\" {}>\n{}"
      "</testsuites>\n",
      xml_text(context.program.name), counts(all, hunt.result), suites);
}

}  // namespace seedbed
