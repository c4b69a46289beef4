#include "sim/driver/flaky/test_scenario.h"

#include "sim/driver/files/shell_words.h"
#include "sim/driver/flaky/search.h"
#include "sim/os/process/quoted_word.h"

namespace seedbed {

std::vector<std::string> settings_of(const runners::SuiteTest& test, int max_stall_ms) {
  std::vector<std::string> settings;
  if (const runners::TestRunner* const runner = runners::runner_named(test.runner)) {
    settings = {"options.exec.runner=" + test.runner, "options.exec.test=" + test.id};
    if (runner->has_plugin) settings.emplace_back("options.exec.seeds_per_start=1");
  }
  if (test.is_together) settings.emplace_back("options.exec.together=true");
  if (!test.has_stalls) settings.emplace_back("options.supervision.stall_percent=0");
  if (max_stall_ms > 0) settings.push_back(setting_of_max_stall(max_stall_ms));
  return settings;
}

Scenario scenario_of(const runners::SuiteTest& test, Scenario scenario, int max_stall_ms) {
  scenario.data.set_command(without_placeholders(line_of_words(test.command)));
  scenario.data.set_directory(test.directory.string());
  set_fields(scenario, settings_of(test, max_stall_ms));
  return scenario;
}

}  // namespace seedbed
