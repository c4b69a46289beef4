#include "tools/cli/bundle/verb.h"

#include <memory>

#include "tools/cli/common/verb.h"

namespace seedbed {

void add_pack(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<PackArguments>();
  CLI::App& verb =
      add_verb(app, "pack", "Put a reproducer of your programs and all that it reads in one file",
               "  seedbed exec --seeds 1 --record flaky.repro -- sh -c 'exit 1'\n"
               "  seedbed pack flaky.repro\n"
               "  seedbed replay flaky.bundle");
  verb.add_option("FILE", arguments->reproducer, "A reproducer that fails on this machine")
      ->required();
  verb.add_option("--out", arguments->out, "Write the bundle there [FILE, ending in .bundle]")
      ->type_name("FILE");
  verb.add_option("--include", arguments->included,
                  "Pack this file or folder too, such as the sources for\n"
                  "the debugger; may be given several times")
      ->type_name("PATH")
      ->allow_extra_args(false);
  verb.add_option("--allow", arguments->allowed,
                  "Pack this key, dot file or secret variable if the run\n"
                  "reads it; may be given several times")
      ->type_name("PATH|NAME")
      ->allow_extra_args(false);
  verb.add_flag("--json", arguments->json, "One JSON object on stdout");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return pack_reproducer(*arguments, context); }; });
}

}  // namespace seedbed
