// The options of `replay --debug-at`.
#include <fmt/format.h>

#include "sim/core/check.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/run/debug/debug_at.h"

namespace seedbed {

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
  for (const CLI::Option* option : verb->get_options()) {
    const std::string name = option->get_name();
    if (option->count() == 0 || option->get_positional()) continue;
    if (name != "--debug-at" && name != "--debug-node" && name != "--gdb")
      throw ConfigError(fmt::format("{} cannot be combined with --debug-at", name));
  }
}

}  // namespace seedbed
