// The command `seedbed`: the command line with the protocols of this repository.
#include <cstdlib>

#include "protocols/registry.h"
#include "tools/cli/cli.h"
#include "tools/cli/program/place.h"
#include "tools/cli/program/summaries.h"

int main(int argc, char** argv) {
  const std::vector<seedbed::ProtocolSpec> protocols = seedbed::all_protocols();
  // The script tools/seedbed says where it is: lines that reproduce a run then call it, and it
  // builds what is missing.
  const char* root = std::getenv("SEEDBED_ROOT");
  const char* called = root == nullptr ? nullptr : std::getenv("SEEDBED_CALLED");
  const std::filesystem::path scenarios = seedbed::scenarios_of_the_clone();
  const std::filesystem::path installed = seedbed::installed_scenarios();
  return seedbed::run_command_line(
      argc, argv, protocols,
      {.command = root == nullptr ? "" : std::string(root) + "/tools/seedbed",
       .called = called == nullptr ? "" : called,
       .scenario_directories = {scenarios.string()},
       .store = root == nullptr ? seedbed::installed_store().string()
                                : std::string(root) + "/results/raw/hunt.sqlite",
       .revision = seedbed::library_revision(),
       .reproducers = installed.empty() ? "" : (installed / "regressions").string(),
       .other_protocols = seedbed::protocols_other_than(protocols)});
}
