// Vitest. Its option --reporter loads simulated_plugins/seedbed_vitest.mjs. See "Command Line
// Interface", "Extending Reporters" and "Runner API" in its documentation.
#include <fmt/format.h>

#include "sim/programs/runners/node_calls.h"
#include "sim/programs/runners/plugins.h"
#include "sim/programs/runners/runner_table.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
namespace {

constexpr std::string_view kVitestPlugin = "--reporter=/proc/seedbed/seedbed_vitest.mjs";

CommandWords vitest_command(const SuiteRequest& call, const TestOrder* order) {
  const auto arguments = call.command.begin() + std::ptrdiff_t(position_of_script(call)) + 1;
  CommandWords words(arguments, call.command.end());
  CommandWords own{std::string(kVitestPlugin), "--run", "--coverage.enabled=false"};
  for (const char* flag : {"--coverage", "--coverage.enabled", "--watch", "--run"})
    take_flag(words, flag);
  take_option(words, "--reporter");
  if (order != nullptr && order->shuffles) {
    for (const char* flag :
         {"--sequence.shuffle", "--sequence.shuffle.tests", "--sequence.shuffle.files"})
      take_flag(words, flag);
    take_option(words, "--sequence.seed");
    own.insert(own.end(), {"--sequence.shuffle.tests", "--sequence.shuffle.files",
                           fmt::format("--sequence.seed={}", order->seed)});
  }
  return joined_words({{call.command.begin(), arguments}, words, own});
}

}  // namespace

TestRunner vitest_runner() {
  return {.name = "vitest",
          .commands = "Vitest",
          .recognises = [](const SuiteRequest& request) { return runs_package(request, "vitest"); },
          .list = list_tests_of_node_command,
          .watch = watch_node_command,
          .read_results = read_plugin_results,
          .has_plugin = true,
          .shares_start = true,
          .signs = ConcurrencySigns::kUnknown,
          .package = "vitest",
          .list_call =
              [](const SuiteRequest& call) {
                return list_tests_in_files(call, "vitest", vitest_command);
              },
          .watch_option = kVitestPlugin};
}

}  // namespace seedbed::runners
