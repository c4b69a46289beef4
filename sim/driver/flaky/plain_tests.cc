#include "sim/driver/flaky/plain_tests.h"

#include <filesystem>

#include "sim/core/check.h"
#include "sim/driver/flaky/observed_run.h"
#include "sim/driver/flaky/runner_host.h"
#include "sim/driver/flaky/test_scenario.h"
#include "sim/os/process/command.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"

namespace seedbed {
namespace {

// `exec` has doubled each brace, so that the scenario finds no placeholder.
runners::CommandWords words_of_exec(const run::Scenario& data) {
  std::string line;
  for (size_t i = 0; i < data.command().size(); ++i) {
    line += data.command()[i];
    if (line.back() == '{' || line.back() == '}') ++i;
  }
  return words_of({.line = line, .directory = data.directory()});
}

}  // namespace

PlainTests tests_of_plain_command(const Scenario& scenario) try {
  Scenario asked = scenario;
  // A runtime has several processors only in a run with stalls, and a test may be skipped without
  // them. This also gives `asked` options of its own.
  set_field(asked, "options.supervision.max_stall_ms=1");
  servers::wire::Options& options = *programs::options_of_servers(asked);
  if (!options.exec().runner().empty()) return {};
  if (options.supervision().stall_percent() > 0)
    options.mutable_supervision()->set_stall_percent(100);
  options.mutable_supervision()->clear_shared_path();

  RunnerHost host({.scenario = asked});
  const runners::SuiteRequest request = host.request_for(
      words_of_exec(asked.data), std::filesystem::current_path() / asked.data.directory());
  PlainTests tests{.runner = runners::runner_of(request)};
  if (tests.runner == nullptr) return tests;
  runners::SuiteTest all = tests.runner->watch(request);
  all.is_together = true;
  const ObservedRun run = observe_run(scenario_of(all, asked), /*seed=*/1, nullptr);
  tests.results = runners::read_result_lines(run.test_report);
  // A command that has failed may not have come to all its tests.
  tests.results.is_known &= run.exit_code == 0 || tests.results.first_failure() != nullptr;
  return tests;
} catch (const ConfigError&) {
  return {};  // the runner does not take the command after all
}

}  // namespace seedbed
