#include "protocols/servers/exec/runner_link.h"

#include <algorithm>
#include <utility>

#include "sim/core/guard.h"
#include "sim/core/strings.h"
#include "sim/programs/runners/plugins.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/observations.h"

namespace seedbed::servers {

using runners::TestEnd;

RunnerLink::RunnerLink(const wire::Exec& options, std::shared_ptr<CommandStart> start)
    : options_(options),
      runner_(*runners::runner_named(options.runner())),
      start_(std::move(start)),
      gate_({.has_plugin = runner_.has_plugin, .files = runners::simulated_plugins()}) {}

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

void RunnerLink::read_output(int descriptor, std::string& bytes) {
  if (descriptor == 1) printed_ += bytes;
  if (runner_.mark != '\0') std::erase(bytes, runner_.mark);
}

std::optional<TestEnd> RunnerLink::end_of_tests(const runners::TestResults& results) const {
  // Without a plugin, the exit status must do if the runner has told nothing else.
  if (!results.is_known) return runner_.has_plugin ? std::nullopt : std::optional(TestEnd::kPassed);
  if (runner_.has_plugin && !options_.together())
    return results.tests.empty() ? TestEnd::kAbsent : results.tests.front().end;
  // Such a runner may retry a test, or be configured to ignore its failure.
  if (runner_.has_plugin && results.first_failure() != nullptr) return TestEnd::kFailed;
  if (test().empty())
    return results.tests_that_ran().empty() ? TestEnd::kSkipped : TestEnd::kPassed;
  TestEnd worst = TestEnd::kPassed;
  for (const std::string& id : split(test(), '\n')) worst = std::min(worst, results.end_of(id));
  // A runner without a plugin may leave out the tests that it skips.
  return runner_.has_plugin ? worst : std::max(worst, TestEnd::kSkipped);
}

bool RunnerLink::is_test_sequential() const {
  using enum runners::ConcurrencySigns;
  const guest::TestGate::Activity& activity = gate_.activity();
  if (activity.has_sockets || options_.together()) return false;
  switch (runner_.signs) {
    case kCalls: return activity.children == 0 && !activity.has_timers;
    case kCallsBeyondOneThread: return activity.children <= 1 && !activity.has_timers;
    case kGoroutines: return !activity.has_goroutines_or_timers;
    case kReport: return runners::text_in_json(gate_.report(), "activity") == "none";
    case kUnknown: break;
  }
  return false;
}

void RunnerLink::conclude(programs::Machine& machine, bool has_succeeded) {
  Env& env = machine.env();
  const bool is_listing = test().empty() && !options_.together();
  runners::TestResults results;
  if (!is_listing) {
    const ChildDoor door;  // RE2 takes locks
    results = runner_.read_results({printed_, gate_.report(), gate_.results()});
  }
  emit_observation(env, exec_names::kTestReport,
                   {.bytes = options_.together() ? result_lines_of(results) : gate_.report()});
  if (is_test_sequential()) programs::reach(env, exec_names::kSequentialProbe);
  if (!has_succeeded || is_listing) return;
  const std::optional<TestEnd> end = end_of_tests(results);
  if (end == TestEnd::kPassed) return;
  if (end == TestEnd::kFailed)
    machine.break_down({.cause = Cause::kExit,
                        .what = "exited with status 0, although the test failed",
                        .process_end = "status 0"});
  if (end == TestEnd::kSkipped) programs::reach(env, exec_names::kSkippedProbe);
  machine.break_down(programs::not_tested(!end ? "ended without a result of the test"
                                          : end == TestEnd::kSkipped ? "skipped the test"
                                                                     : "did not find the test"));
}

void read_test_report(std::string_view report, Diagnosis& diagnosis) {
  const runners::TestResults results = runners::read_result_lines(report);
  const runners::TestResult* const failure = results.first_failure();
  if (failure == nullptr || failure->test.empty()) return;
  diagnosis.test = failure->test;
  diagnosis.exception = failure->exception;
  diagnosis.site = failure->site;
  diagnosis.place = failure->place;
}

}  // namespace seedbed::servers
