// Formats run results as text.
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/event_log.h"
#include "sim/report/report.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"
#include "sim/run/verdict.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/json.h"

namespace seedbed {

// What a report needs to know beside the result.
struct ReportFacts {
  std::span<const StoredEvent> events;
  std::string reproduce;
  std::string trace_path;  // shell-quoted
  std::string arguments;   // the run's arguments without the seed
  std::chrono::nanoseconds wall{};
  std::string passes_without;
  std::vector<NextStep> next;  // empty: the default suggestions
  std::string record_path;     // the written reproducer, shell-quoted
  const ReportInput* small = nullptr;
  bool reproducible = true;
  const run::Script* script = nullptr;  // the script that the run followed, if any
  bool details = false;                 // --details
  std::string remarks = {};             // lines that stand above the next steps
};

// The input of a report about a run of the resolved `scenario`. It refers to the arguments.
ReportInput report_input(const Scenario& scenario, const RunResult& result,
                         const ReportFacts& facts, const Context& context);
// The same for an `input` that has what follows from the run alone.
void add_facts(ReportInput& input, const Scenario& scenario, const ReportFacts& facts,
               const Context& context);

// If the run lacks progress, adds "waits" to `json`: [{"server", "state", "waits": [...]}].
void add_waits(Json& json, const ReportInput& input);

// The report of a run (sim/report/report.h), with the scenario's expectation if it was not met.
// `scenario` must be resolved.
std::string result_text(const Scenario& scenario, const RunResult& result, const ReportFacts& facts,
                        const Context& context);

// The lines that say what the scenario expected instead; empty if the run is as expected.
std::string expectation_text(const Scenario& scenario, const RunResult& result);

// The settings that were drawn for a resolved scenario, each as "path=value".
std::vector<std::string> drawn_in(const Scenario& resolved);

// "PASS", "VIOLATION": in colour if the terminal supports it.
std::string verdict_text(std::string_view verdict, const Terminal& terminal);

}  // namespace seedbed
