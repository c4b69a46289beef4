// The options of `replay --debug-at` and `replay --inside`.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/run/debug/debug_at.h"
#include "tools/cli/run/debug/inside.h"

namespace seedbed {
namespace {

// The first of `own` has been given.
void refuse_other_options(const CLI::App& verb, const std::vector<std::string>& own) {
  for (const CLI::Option* option : verb.get_options()) {
    const std::string name = option->get_name();
    if (option->count() == 0 || option->get_positional() || name == "--overlay") continue;
    if (std::ranges::count(own, name) == 0)
      throw ConfigError(fmt::format("{} cannot be combined with {}", name, own.front()));
  }
}

}  // namespace

void DebugArguments::add_to(CLI::App& replay) {
  verb = &replay;
  replay
      .add_option("--debug-at", event,
                  "Stop in gdb at this event: its number from `show --json`, or 'failure'")
      ->type_name("EVENT");
  replay.add_option("--debug-node", node, "Debug the program of this node [the node of the event]")
      ->type_name("NODE");
  replay.add_option("--gdb", gdb, "The command that starts gdb, with any arguments [gdb]")
      ->type_name("COMMAND");
}

void DebugArguments::validate() const {
  if (!event) throw ConfigError("--debug-node and --gdb need --debug-at EVENT");
  refuse_other_options(*verb, {"--debug-at", "--debug-node", "--gdb"});
}

void InsideArguments::add_to(CLI::App& replay) {
  verb = &replay;
  replay
      .add_option(
          "--inside", node,
          "Run COMMAND on this simulated node or role, and pass on its output and exit status")
      ->type_name("NODE");
  replay
      .add_option("--at", moment,
                  "When to run COMMAND: a time such as 4.2s, the number of an event, or 'failure' "
                  "[failure]")
      ->type_name("WHEN");
  replay.add_option("COMMAND", command, "For --inside: a program and its arguments, after --");
}

void InsideArguments::validate() const {
  if (!node && !moment)
    throw ConfigError(fmt::format("'{}' is one argument too many: a command needs --inside NODE",
                                  command.front()));
  if (!node || command.empty())
    throw ConfigError("name a node and a command, as in `--inside n1 -- ls /data`");
  refuse_other_options(*verb, {"--inside", "--at"});
}

}  // namespace seedbed
