#include "tools/cli/compose/verb.h"

#include <memory>

#include "tools/cli/common/verb.h"
#include "tools/cli/compose/files.h"

namespace seedbed {

void add_compose(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ComposeArguments>();
  CLI::App& verb = add_verb(app, "compose",
                            "Translate Compose files into a scenario, and print it\n"
                            "Use this command to inspect or edit the translation. run, hunt and "
                            "test read a Compose file directly.",
                            "  seedbed compose compose.yaml\n"
                            "  seedbed compose compose.yaml test.yaml > app.textproto\n"
                            "  seedbed compose compose.yaml --json");
  verb.add_option("FILE", arguments->files, "Compose files; later ones override earlier ones")
      ->required();
  verb.add_flag("--images", arguments->images, "Let the services run in their images");
  auto* const json =
      verb.add_flag("--json", arguments->json, "Print the resolved services as JSON instead");
  verb.add_flag("--requests", arguments->requests,
                "Print the example requests as a .http file instead")
      ->excludes(json);
  verb.callback([=, &context] {
    *chosen = [=, &context] { return print_compose_project(*arguments, context); };
  });
}

}  // namespace seedbed
