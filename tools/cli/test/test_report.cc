#include "tools/cli/test/test_report.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/report/event_log.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/from_outside.h"
#include "tools/cli/common/text.h"

namespace seedbed {
namespace {

// Runs in this process may print, or crash it. Neither must damage the result on stdout.
std::shared_ptr<void> guard_stdout(std::string_view subject, const Context& context) {
  return std::make_shared<CrashReport>(
      "", fmt::format("{}: error: the code under test crashed or hung in {}: {}\n",
                      context.program.name, subject, kWhy));
}

// The report of a replay, without the commands at its end. `origin` replaces the seed in its title,
// because the shrinker may have chosen a seed that repeats nothing by itself.
std::string report_of_replay(const Reproducer& reproducer, std::string_view origin,
                             const Context& context) {
  const auto guard = guard_stdout(origin, context);
  Runner runner;
  EventLog log(*reproducer.scenario.protocol);
  FromOutside watcher(log);
  const RunResult result = replay(runner, reproducer, {.watchers = {&watcher}});
  std::string text = result_text(reproducer.scenario, result,
                                 {.events = log.events(),
                                  .passes_without = reproducer.passes_without,
                                  .next = {{"", ""}},
                                  .script = &reproducer.script},
                                 context);
  text.resize(std::min(text.rfind("\n  next:"), text.size()));
  text.resize(text.find_last_not_of("\n ") + 1);
  const std::string seed = "  seed " + seed_text(result.seed);
  if (const size_t at = text.find(seed); at < text.find('\n')) {
    text.replace(at, seed.size(), fmt::format("  {}", origin));
  }
  return text;
}

}  // namespace

TestReport run_and_report(TestPlan plan, Hunt hunt, const Context& context) {
  plan.guard = [&](std::string_view subject) { return guard_stdout(subject, context); };
  TestReport test{run_test_cycle(plan, context.driver())};
  if (test.failing) test.report = report_of_replay(*test.failing, test.source_of_failing, context);
  if (!test.hunted) return test;
  hunt.result = test.hunted->result;
  hunt.controls = test.hunted->controls;
  test.hunt = std::move(hunt);
  return test;
}

}  // namespace seedbed
