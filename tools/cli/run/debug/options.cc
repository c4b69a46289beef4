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
                  "Stop there under gdb: the number of an event, as\n'show --json' gives it, or "
                  "'failure'")
      ->type_name("EVENT");
  replay.add_option("--debug-node", node, "Inspect the program of this node [that of the event]")
      ->type_name("NODE");
  replay.add_option("--gdb", gdb, "gdb with arguments of your own [gdb]")->type_name("COMMAND");
}

void DebugArguments::validate() const {
  if (!event) throw ConfigError("--debug-node and --gdb need --debug-at EVENT");
  refuse_other_options(*verb, {"--debug-at", "--debug-node", "--gdb"});
}

void InsideArguments::add_to(CLI::App& replay) {
  verb = &replay;
  replay
      .add_option("--inside", node,
                  "Run COMMAND on this node or role, and pass on its output\nand exit status")
      ->type_name("NODE");
  replay
      .add_option("--at", moment,
                  "The moment for --inside: a time such as 4.2s, the\nnumber of an event, or "
                  "'failure' [failure]")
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
