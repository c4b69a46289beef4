#include "tools/cli/test/test_report.h"

#include <fmt/format.h>

#include "sim/report/sections.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/run/small_run.h"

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
  constexpr size_t kLinesOfTestReport = 30;
  const std::unique_ptr<ShownRun> run = show_run(reproducer, /*has_script=*/true, "", context);
  const RunResult& result = run->input().result;
  std::string text = fmt::format(
      "{}  {}  {}\n\n{}", headline(result), plain(result.scenario), origin,
      render_brief(run->input(), kLinesOfTestReport, {.colour = context.terminal.colour}));
  text.pop_back();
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
  hunt.searches = test.hunted->searches;
  test.hunt = std::move(hunt);
  return test;
}

}  // namespace seedbed
