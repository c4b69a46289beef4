#include "tools/cli/common/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/strings.h"
#include "sim/driver/examples/trials.h"
#include "sim/explore/expectation.h"
#include "sim/report/report.h"
#include "sim/report/run_input.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/report/waits.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

ReportInput report_input(const Scenario& scenario, const RunResult& result,
                         const ReportFacts& facts, const Context& context) {
  ReportInput input = input_of_run(scenario, result, facts.events, facts.script);
  add_facts(input, scenario, facts, context);
  return input;
}

void add_facts(ReportInput& input, const Scenario& scenario, const ReportFacts& facts,
               const Context& context) {
  input.reproduce = facts.reproduce;
  input.revision = context.program.revision;
  input.trace_path = facts.trace_path;
  input.program = context.called;
  input.arguments = facts.arguments;
  input.wall = facts.wall;
  input.next = facts.next;
  input.passes_without = facts.passes_without;
  input.kept_bug = kept_bug(scenario, context);
  input.record_path = facts.record_path;
  input.small = facts.small;
  input.reproducible = facts.reproducible;
  input.remarks = expectation_text(scenario, input.result) + facts.remarks;
  if (has_trial(scenario)) {
    input.requests =
        "one trial, against the outcomes that were recorded with it; `regress` judges changed code";
  } else if (has_only_examples(scenario)) {
    input.requests = "each example request was sent once, and none overlapped another";
  }
  // The usual steps run the seed again, which gives another run than the script.
  if (input.next.empty() && facts.script != nullptr && !facts.trace_path.empty()) {
    input.next.push_back(
        {fmt::format("{} show {}", context.called, facts.trace_path), "read its events"});
  }
}

void add_waits(Json& json, const ReportInput& input) {
  if (!lacks_progress(input.result)) return;
  Json servers = Json::array();
  for (const ServerWaits& server : waits_of_servers(input)) {
    servers.push_back({{"server", node_name(input, server.node)},
                       {"state", server.state},
                       {"waits", server.waits}});
  }
  json["waits"] = std::move(servers);
}

std::string result_text(const Scenario& scenario, const RunResult& result, const ReportFacts& facts,
                        const Context& context) {
  return render(report_input(scenario, result, facts, context),
                {.colour = context.terminal.colour, .details = facts.details});
}

std::string expectation_text(const Scenario& scenario, const RunResult& result) {
  std::string text;
  const Judgement judgement = judge(scenario, result);
  if (!judgement.expected_verdict && expected_verdict(scenario) != to_string(Verdict::kPass)) {
    text += fmt::format("  expected    {}\n", expected_verdict(scenario));
  }
  if (!judgement.unreached.empty()) {
    text += fmt::format("  missing     required, but not reached: {}\n",
                        enumerate(judgement.unreached));
  }
  return text;
}

std::vector<std::string> drawn_in(const Scenario& resolved) {
  return {resolved.data.drawn().begin(), resolved.data.drawn().end()};
}

std::string verdict_text(std::string_view verdict, const Terminal& terminal) {
  const bool good = verdict == "pass" || verdict == "measured";
  const Colour colour = good                        ? Colour::kGreen
                        : verdict == "inconclusive" ? Colour::kYellow
                                                    : Colour::kRed;
  return terminal.paint(colour, ascii_upper(verdict));
}

}  // namespace seedbed
