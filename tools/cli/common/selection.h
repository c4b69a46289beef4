// Selection: which scenario, changed how. The options that run and hunt share, and the line that
// asks for the same again.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/files/shell_words.h"
#include "sim/driver/load/loader.h"
#include "tools/cli/common/context.h"

namespace seedbed {

// As typed.
struct SelectionArguments : LoadRequest {
  std::optional<std::string> directory;  // --scenarios

  void add_to(CLI::App& verb);
  // For the verbs that judge runs.
  void add_clients_only_to(CLI::App& verb);
};

// As found, loaded and changed.
struct Selection {
  Scenario scenario;
  std::string program;                         // "/path/to/seedbed"
  std::string arguments;                       // "raft/partitions --mutant ..."
  std::string changes;                         // "--set ... --set ...": what was changed
  std::string where{};                         // "raft/partitions": the first of the arguments
  std::string options{};                       // " --mutant ... --set ...": the others
  std::string file{};                          // of the scenario, as an absolute path
  std::vector<std::string> optional_faults{};  // that the loader added; they need not fire
  bool lacks_env_file = false;                 // see LoadedScenario
  LoadRequest request{};
  std::shared_ptr<const Draft> draft{};  // to load it with other settings; null if it is of a store

  // The command that runs this seed again.
  std::string reproduce(uint64_t seed) const;
  // The command that runs it twice and compares.
  std::string reproduce_twice(uint64_t seed) const;
};

// Throws ConfigError if there is no such scenario, or a value is impossible.
Selection select(const Context& context, const SelectionArguments& arguments,
                 const std::string& wanted);

// "42": how seeds are shown, everywhere.
std::string seed_text(uint64_t seed);

}  // namespace seedbed
