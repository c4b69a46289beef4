#include "tools/cli/exec/report.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <sstream>

#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/run/text/text_blocks.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/safe_output.h"

namespace seedbed {
namespace {

Json observed_run_json(const ObservedRun& run) {
  const Json json{{"check", run.result.reason_check},
                  {"reason", run.result.reason},
                  {"exit_code", run.exit_code ? Json(*run.exit_code) : Json()},
                  {"trace_hash", hash_text(run.result.trace_hash)},
                  {"virtual_ms", (run.result.end - kStart) / std::chrono::milliseconds(1)},
                  {"refused_calls", run.refused_calls()},
                  {"stalls", run.stalls},
                  {"threads", run.threads},
                  {"stdout", run.printed(STDOUT_FILENO)},
                  {"stderr", run.printed(STDERR_FILENO)}};
  return run.result.verdict == Verdict::kPass ? json : with_diagnosis(json, run.result.diagnosis);
}

Json exec_report_json(const ExecReport& report) {
  Json json{
      {"outcome", name_of_exec_outcome(exit_code(report.outcome))},
      {"message", report.headline},
      {"seed", report.seed ? Json(*report.seed) : Json()},
      {"runs", report.runs},
      {"failing_seeds", report.failing_seeds},
      {"shrunk", report.is_shrunk},
      {"kind", report.kind ? Json(to_string(*report.kind)) : Json()},
      {"evidence", report.evidence},
      {"shortest_stall_us", report.shortest_stall_us > 0 ? Json(report.shortest_stall_us) : Json()},
      {"notes", report.notes},
      {"reproducer", report.reproducer},
      {"repeat_seed", report.repeat_seed},
      {"repeat_shrunk", report.repeat_shrunk},
      {"run", report.run ? observed_run_json(*report.run) : Json()}};
  json["identity"] = report.identity;
  json["max_stall_ms"] = report.max_stall_ms > 0 ? Json(report.max_stall_ms) : Json();
  json["other_failures"] = Json::array();
  for (const ExecReport& other : report.other_reports)
    json["other_failures"].push_back(exec_report_json(other));
  report.coverage.add_to(json);
  if (report.reproduction) json["reproduction"] = reproduction_json(*report.reproduction);
  return json;
}

// Of each thread's stack, the innermost frames; those with a line of source if it has any.
std::string short_stacks(const std::string& threads) {
  constexpr size_t kMaxFrames = 4;
  std::vector<std::vector<std::string>> stacks;  // each begins with the thread's own line
  std::istringstream lines(threads);
  for (std::string line; std::getline(lines, line);) {
    if (stacks.empty() || !line.starts_with(' ')) stacks.emplace_back();
    stacks.back().push_back(line);
  }
  const auto lacks_source = [](const std::string& line) {
    return line.starts_with(' ') && !line.starts_with("  (") &&
           line.find(" at ") == std::string::npos;
  };
  std::string text;
  for (std::vector<std::string>& stack : stacks) {
    if (!std::all_of(stack.begin() + 1, stack.end(), lacks_source))
      std::erase_if(stack, lacks_source);
    for (size_t i = 0; i < std::min(stack.size(), 1 + kMaxFrames); ++i) text += stack[i] + '\n';
  }
  return text;
}

std::string stalls_text(const ObservedRun& run) {
  constexpr size_t kMaxShown = 10;
  const std::vector<std::string> shown = run.foremost_stalls(kMaxShown);
  const size_t hidden = run.stalls.size() - shown.size();
  std::string text = hidden == 0 ? "" : fmt::format("  ({} not shown: see --json)\n", hidden);
  for (const std::string& stall : shown) text += fmt::format("  {}\n", stall);
  return text;
}

std::string text_after_output(const ExecReport& report) {
  std::string text;
  if (!report.headline.empty()) text += fmt::format("seedbed: {}\n", report.headline);
  if (report.run && !report.run->threads.empty())
    text += indented(short_stacks(report.run->threads));
  if (!report.evidence.empty()) text += fmt::format("seedbed: {}\n", report.evidence);
  if (!report.stalls_heading.empty())
    text += fmt::format("seedbed: {}\n{}", report.stalls_heading, stalls_text(*report.run));
  for (const std::string& note : report.notes) text += fmt::format("seedbed: {}\n", note);
  if (!report.repeat_seed.empty())
    text += fmt::format("seedbed: To repeat the seed:\n  {}\n", report.repeat_seed);
  if (!report.repeat_shrunk.empty())
    text += fmt::format("seedbed: To repeat the run above:\n  {}\n", report.repeat_shrunk);
  if (!report.pack_command.empty()) {
    text += fmt::format(
        "seedbed: A seed depends on this machine's programs and variables. To take the failure "
        "along:\n  {}\n",
        report.pack_command);
  }
  return text + report.coverage.text();
}

}  // namespace

const char* name_of_exec_outcome(ExitCode outcome) {
  switch (outcome) {
    case kExitExpected: return "pass";
    case kExitFinding: return "fail";
    case kExitInconclusive: return "inconclusive";
    case kExitNondeterminism: return "nondeterminism";
    case kExitInterrupted: return "interrupted";
    default: return "error";
  }
}

void print_exec_report(const ExecReport& report, const ExecArguments& arguments) {
  if (arguments.json) return fmt::print("{}", dump(exec_report_json(report)));
  bool is_within_line = false;
  if (report.run) {
    if (const auto refused = report.run->refused_calls(); !refused.empty() && !arguments.quiet) {
      fmt::print(stderr, "seedbed: Seedbed does not support {}, which the command tried.\n",
                 join_with(refused, ", "));
    }
    for (const auto& [descriptor, bytes] : report.run->output) {
      if (!pass_output_on(descriptor, bytes))
        throw OutputError("the command's output could not be written");
      is_within_line = !bytes.ends_with('\n');
    }
  }
  if (!arguments.quiet)
    fmt::print(stderr, "{}{}", is_within_line ? "\n" : "", text_after_output(report));
  for (const ExecReport& other : report.other_reports) {
    if (arguments.quiet) break;
    fmt::print(stderr, "\nseedbed: Another failure{}: {}\n", stall_limit_text(other.max_stall_ms),
               other.identity);
    print_exec_report(other, arguments);
  }
}

std::string stall_limit_text(int max_stall_ms) {
  return max_stall_ms == 0 ? "" : fmt::format(" with stalls of at most {} ms", max_stall_ms);
}

}  // namespace seedbed
