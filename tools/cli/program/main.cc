// The command `seedbed`: the command line with the protocols of this repository.
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocols/registry.h"
#include "tools/cli/cli.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/maelstrom/command.h"
#include "tools/cli/program/place.h"
#include "tools/cli/program/summaries.h"

namespace {

// Runs Maelstrom's command line, if the first argument or the name of a link asks for it.
std::optional<int> run_as_maelstrom(std::span<char*> words, const seedbed::Program& program) {
  const std::string path = program.called.empty() ? words[0] : program.called;
  std::string called = seedbed::shell_word(path);
  std::vector<std::string> arguments(words.begin() + 1, words.end());
  if (std::filesystem::path(path).filename() != "maelstrom") {
    if (arguments.size() > 1 && arguments[0] == "help" && arguments[1] == "maelstrom")
      arguments = {"maelstrom", "test", "--help"};
    if (arguments.empty() || arguments[0] != "maelstrom") return std::nullopt;
    arguments.erase(arguments.begin());
    called += " maelstrom";
  }
  const seedbed::Relaunch relaunch(words.subspan(1), program);
  try {
    return seedbed::run_maelstrom_command(arguments, called);
  } catch (const seedbed::ProtocolNotLinked& missing) {
    return relaunch.with(missing);
  }
}

}  // namespace

int main(int argc, char** argv) {
  // The script tools/seedbed says where it is: lines that reproduce a run then call it, and it
  // builds what is missing.
  const char* root = std::getenv("SEEDBED_ROOT");
  const char* called = root == nullptr ? nullptr : std::getenv("SEEDBED_CALLED");
  const std::vector<seedbed::ProtocolSpec> protocols = seedbed::all_protocols();
  const std::filesystem::path scenarios = seedbed::scenarios_of_the_clone();
  const std::filesystem::path installed = seedbed::installed_scenarios();
  const seedbed::Program program{
      .command = root == nullptr ? "" : std::string(root) + "/tools/seedbed",
      .called = called == nullptr ? "" : called,
      .scenario_directories = {scenarios.string()},
      .store = root == nullptr ? seedbed::installed_store().string()
                               : std::string(root) + "/results/raw/hunt.sqlite",
      .revision = seedbed::library_revision(),
      .reproducers = installed.empty() ? "" : (installed / "regressions").string(),
      .other_protocols = seedbed::protocols_other_than(protocols)};
  if (const auto code = run_as_maelstrom({argv, argv + argc}, program)) return *code;
  return seedbed::run_command_line(argc, argv, protocols, program);
}
