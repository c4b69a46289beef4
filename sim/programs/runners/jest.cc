// Jest. Its option --testRunner loads simulated_plugins/seedbed_jest.cjs, and --filter selects the
// files. See "Jest CLI Options" in its documentation.
#include <fmt/format.h>

#include "sim/programs/runners/node_calls.h"
#include "sim/programs/runners/plugins.h"
#include "sim/programs/runners/runner_table.h"
#include "sim/programs/runners/suite_host.h"

namespace seedbed::runners {
namespace {

constexpr std::string_view kJestPlugin = "--testRunner=/proc/seedbed/seedbed_jest.cjs";

CommandWords jest_command(const SuiteRequest& call, const TestOrder* order) {
  const auto arguments = call.command.begin() + std::ptrdiff_t(position_of_script(call)) + 1;
  CommandWords words(arguments, call.command.end());
  CommandWords own{std::string(kJestPlugin), "--filter=" + path_of_plugin("jest_filter.cjs"),
                   "--coverage=false", "--watchman=false"};
  for (const char* flag :
       {"--coverage", "--collectCoverage", "--watch", "--watchAll", "--watchman"})
    take_flag(words, flag);
  if (order == nullptr) {
    for (const char* option : {"--maxWorkers", "--max-workers", "-w"}) take_option(words, option);
    for (const char* flag : {"--runInBand", "-i", "--bail"}) take_flag(words, flag);
    own.emplace_back("--runInBand");
  } else if (order->shuffles) {
    take_flag(words, "--randomize");
    take_option(words, "--seed");
    own.insert(own.end(), {"--randomize", fmt::format("--seed={}", order->seed % INT32_MAX)});
  }
  return joined_words({{call.command.begin(), arguments}, own, words});
}

}  // namespace

TestRunner jest_runner() {
  return {
      .name = "jest",
      .commands = "Jest",
      .recognises = [](const SuiteRequest& request) { return runs_package(request, "jest"); },
      .list = list_tests_of_node_command,
      .watch = watch_node_command,
      .read_results = read_plugin_results,
      .has_plugin = true,
      .shares_start = true,
      .signs = ConcurrencySigns::kUnknown,
      .package = "jest",
      .list_call =
          [](const SuiteRequest& call) { return list_tests_in_files(call, "jest", jest_command); },
      .watch_option = kJestPlugin};
}

}  // namespace seedbed::runners
