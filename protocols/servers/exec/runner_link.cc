#include "protocols/servers/exec/runner_link.h"

#include <fmt/format.h>

#include <utility>

#include "sim/programs/records/json.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/observations.h"

namespace seedbed::servers {
namespace {

using exec_names::has_plugin;

// With -test.v=test2json, this begins each line that is not a test's own output.
constexpr char kMarkOfGo = '\x16';

// Empty unless `report` is JSON, and has a text at that JSON pointer.
std::string text_in_report(std::string_view report, const char* pointer) {
  using programs::Json;
  const Json json = Json::parse(report, nullptr, /*allow_exceptions=*/false);
  const Json::json_pointer field(pointer);
  return json.contains(field) && json[field].is_string() ? json[field].get<std::string>() : "";
}

}  // namespace

RunnerLink::RunnerLink(const wire::Exec& options, std::shared_ptr<CommandStart> start)
    : options_(options),
      start_(std::move(start)),
      gate_({.has_plugin = has_plugin(options.runner()), .files = runner_plugins()}) {}

bool RunnerLink::asks_for_test() {
  if (!gate_.is_waiting() || std::exchange(has_asked_, true)) return false;
  start_->has_ended = true;
  if (start_->test) gate_.prepare_stalls();
  return true;
}

void RunnerLink::choose_test(Env& env) {
  env.sleep(CommandStart::kLengthOfPause);
  // The shrinker dates a choice by the event before it, so this one lets its snapshots come here.
  programs::reach(env, "servers.begin_of_test");
  gate_.open(test());
}

void RunnerLink::read_output(std::string& bytes) {
  const auto has = [&](const std::string& text) { return bytes.find(text) != std::string::npos; };
  // A --gtest_output of the user's sends the report elsewhere, and leaves only this summary.
  if (options_.runner() == "gtest") has_printed_skip_ |= has("[  PASSED  ] 0 tests.");
  if (options_.runner() != "go") return;
  has_marks_ |= has({kMarkOfGo});  // Go has them from 1.20 on
  has_printed_pass_ |=
      has(fmt::format("{}--- PASS: {} (", std::string(has_marks_ ? 1 : 0, kMarkOfGo), test()));
  std::erase(bytes, kMarkOfGo);
}

std::string RunnerLink::outcome() const {
  if (has_plugin(options_.runner())) return text_in_report(gate_.report(), "/outcome");
  bool has_run = !has_printed_skip_;
  if (options_.runner() == "go") has_run = has_printed_pass_;
  const std::string status = text_in_report(gate_.report(), "/testsuites/0/testsuite/0/status");
  if (!status.empty())
    has_run = status == "RUN" &&
              text_in_report(gate_.report(), "/testsuites/0/testsuite/0/result") != "SKIPPED";
  return has_run ? "passed" : "skipped";
}

bool RunnerLink::is_test_sequential() const {
  const guest::TestGate::Activity& activity = gate_.activity();
  if (activity.has_sockets) return false;
  // Go and Node.js have threads and timed waits of their own, whatever the test does.
  if (options_.runner() == "go") return !activity.has_goroutines_or_timers;
  if (options_.runner() == "node") return text_in_report(gate_.report(), "/activity") == "none";
  const uint32_t threads_of_runner = options_.runner() == "rust" ? 1 : 0;
  return activity.children <= threads_of_runner && !activity.has_timers;
}

void RunnerLink::conclude(programs::Machine& machine, bool has_succeeded) {
  Env& env = machine.env();
  emit_observation(env, exec_names::kTestReport, {.bytes = gate_.report()});
  if (is_test_sequential()) programs::reach(env, exec_names::kSequentialProbe);
  if (!has_succeeded || test().empty()) return;
  const std::string end = outcome();
  if (end == "passed") return;
  if (end == "failed")
    machine.break_down(
        {.cause = Cause::kExit, .what = "exited with status 0, although the test failed"});
  if (end == "skipped") programs::reach(env, exec_names::kSkippedProbe);
  machine.break_down(programs::not_tested(end == "skipped" ? "skipped the test"
                                          : end == "absent"
                                              ? "did not find the test"
                                              : "ended without a result of the test"));
}

void read_test_report(std::string_view report, Diagnosis& diagnosis) {
  if (text_in_report(report, "/outcome") != "failed") return;
  diagnosis.test = text_in_report(report, "/test");
  diagnosis.exception = text_in_report(report, "/exception");
  diagnosis.site = text_in_report(report, "/site");
  diagnosis.place = text_in_report(report, "/place");
}

}  // namespace seedbed::servers
