#include "tools/cli/play/verb.h"

#include <memory>

#include "tools/cli/common/verb.h"

namespace seedbed {

void add_play(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<PlayArguments>();
  CLI::App& verb = add_verb(app, "play", "Watch a run in your browser, and inject faults by hand",
                            "  seedbed play --tour raft\n"
                            "  seedbed play raft/calm\n"
                            "  seedbed play raft.b01-commit-old-term\n"
                            "  seedbed play --puzzle raft-lost-entry");
  verb.add_option("SCENARIO", arguments->source,
                  "A scenario, a reproducer, or the folder of an exercise");
  start_group(verb, "What to play");
  verb.add_option("--seed", arguments->seed, "The seed of the scenario's run [1]")->type_name("N");
  verb.add_option("--stage", arguments->stage, "The part of the exercise to run [the first]")
      ->type_name("NAME");
  verb.add_flag("--quiet-start", arguments->quiet_start,
                "Let the clients wait, and send only the requests that you choose");
  CLI::Option* const puzzle =
      verb.add_option("--puzzle", arguments->puzzle,
                      "Open a puzzle instead of a scenario (seedbed learn puzzles)")
          ->type_name("NAME");
  CLI::Option* const tour =
      verb.add_option("--tour", arguments->tour,
                      "Follow a guided tour: a built-in one, such as raft, or your own file")
          ->type_name("NAME|FILE")
          ->excludes(puzzle);
  start_group(verb, "Scenario");
  arguments->selection.add_to(verb);
  verb.remove_option(verb.get_option("--real-time"));
  for (const char* other : {"SCENARIO", "--seed", "--stage", "--quiet-start", "--mutant", "--set",
                            "--command", "--level", "--scenarios"}) {
    puzzle->excludes(other);
    tour->excludes(other);
  }
  start_group(verb, "Browser");
  verb.add_option("--port", arguments->port,
                  "Serve the page on this port of 127.0.0.1 [a free one]")
      ->type_name("N");
  verb.add_flag("--no-open", arguments->no_open,
                "Print the page's address without opening a browser");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return serve_play(*arguments, context); }; });
}

}  // namespace seedbed
