#include "tools/cli/bundle/verb.h"

#include <memory>

#include "tools/cli/common/verb.h"

namespace seedbed {

void add_pack(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<PackArguments>();
  CLI::App& verb = add_verb(
      app, "pack",
      "Bundle a reproducer with your programs, for another machine\n"
      "The bundle is one file with the reproducer, the programs, and the files that the run reads.",
      if_runs_programs(
          context, "  seedbed exec --seeds 200 --record flaky.repro -- pytest -k test_queue\n") +
          "  seedbed pack flaky.repro\n"
          "  seedbed replay flaky.bundle");
  verb.add_option("FILE", arguments->reproducer, "A reproducer that fails on this machine")
      ->required();
  verb.add_option("--out", arguments->out,
                  "Write the bundle to FILE [the reproducer's name, ending in .bundle]")
      ->type_name("FILE");
  verb.add_option(
          "--include", arguments->included,
          "Also pack this file or folder, such as sources for the debugger; may be repeated")
      ->type_name("PATH")
      ->allow_extra_args(false);
  verb.add_option(
          "--allow", arguments->allowed,
          "Allow this variable into the bundle, or this file although it is private or holds "
          "a secret; may be repeated")
      ->type_name("PATH|NAME")
      ->allow_extra_args(false);
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return pack_reproducer(*arguments, context); }; });
}

}  // namespace seedbed
