// Results as text, for people.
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
  std::string trace_path;  // for a shell
  std::string arguments;   // of this run but for its seed
  std::chrono::nanoseconds wall{};
  std::string passes_without;
  std::vector<NextStep> next;  // empty: the usual ones
  std::string record_path;     // of the reproducer that was written, for a shell
  const ReportInput* small = nullptr;
  bool reproducible = true;
  const run::Script* script = nullptr;  // that the run followed, if any
};

// The input of a report about a run of the resolved `scenario`. It refers to the arguments.
ReportInput report_input(const Scenario& scenario, const RunResult& result,
                         const ReportFacts& facts, const Context& context);

// If the run lacks progress, adds "waits" to `json`: [{"server", "state", "waits": [...]}].
void add_waits(Json& json, const ReportInput& input);

// What a run was, did and said (sim/report/report.h), and what its scenario expected instead.
// `scenario` is resolved.
std::string result_text(const Scenario& scenario, const RunResult& result, const ReportFacts& facts,
                        const Context& context);

// The lines that say what the scenario expected instead; empty if the run is as expected.
std::string expectation_text(const Scenario& scenario, const RunResult& result);

// The settings that were drawn for a resolved scenario, each as "path=value".
std::vector<std::string> drawn_in(const Scenario& resolved);

// "PASS", "VIOLATION": in colour, where there is any.
std::string verdict_text(std::string_view verdict, const Terminal& terminal);

}  // namespace seedbed
