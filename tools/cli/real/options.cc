// The options of `seedbed run --real` and `seedbed serve`.
#include <memory>

#include "tools/cli/common/verb.h"
#include "tools/cli/real/run_real.h"
#include "tools/cli/real/serve.h"

namespace seedbed {

void RealRunArguments::add_to(CLI::App& verb) {
  CLI::Option* real =
      verb.add_flag("--real", wanted,
                    "Run the servers of a C++ protocol as processes, on real sockets and files");
  for (const char* name :
       {"--trace", "--record", "--twice", "--keep-files", "--strace", "--real-time"}) {
    real->excludes(name);
  }
  verb.add_option("--addresses", addresses,
                  "With --real: use the servers that `serve` runs at these addresses (HOST:PORT, "
                  "separated by commas)")
      ->type_name("LIST")
      ->needs(real);
  verb.add_option("--data", data,
                  "With --real: keep the servers' files in DIR, which must be empty")
      ->type_name("DIR")
      ->needs(real);
  verb.add_option("--history", history,
                  "With --real: write the clients' operations to FILE, for check")
      ->type_name("FILE")
      ->needs(real);
}

void add_serve(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ServeArguments>();
  CLI::App& verb =
      add_verb(app, "serve", "Run the servers of a C++ protocol on real sockets and files",
               "  seedbed serve redis_cluster/calm\n"
               "  seedbed serve raft/calm --port 9000 --data raft-data\n"
               "  seedbed serve raft/calm --set servers=3 --node 2 --data raft-data \\\n"
               "    --addresses db1:7001,db2:7001,db3:7001\n\n"
               "There is no authentication and no encryption.");
  verb.add_option("SCENARIO", arguments->scenario,
                  "A scenario file, or a name from `seedbed list scenarios`")
      ->required();
  start_group(verb, "Servers");
  CLI::Option* port = verb.add_option("--port", arguments->port,
                                      "Let server K listen on 127.0.0.1, port BASE+K [7000]")
                          ->type_name("BASE");
  verb.add_option("--addresses", arguments->addresses,
                  "The HOST:PORT of each server, separated by commas")
      ->type_name("LIST")
      ->excludes(port);
  CLI::Option* data = verb.add_option("--data", arguments->data,
                                      "Keep the servers' files in DIR [a temporary folder]")
                          ->type_name("DIR");
  CLI::Option* node =
      verb.add_option("--node", arguments->node, "Run only server K, in this process; needs --data")
          ->type_name("K")
          ->needs(data);
  verb.add_option("--bind", arguments->bind,
                  "With --node: listen on HOST instead of the host in the server's address")
      ->type_name("HOST")
      ->needs(node);
  verb.add_flag("--verbose", arguments->verbose, "Log what the servers do, such as elections");
  start_group(verb, "Scenario");
  verb.add_option("--seed", arguments->seed,
                  "The seed for the settings that the scenario chooses at random [1]")
      ->type_name("N");
  arguments->selection.add_to(verb);
  // These select programs, which cannot be served.
  for (const char* name : {"--command", "--level", "--images", "--real-time"}) {
    verb.remove_option(verb.get_option(name));
  }
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return serve_scenario(*arguments, context); }; });
}

}  // namespace seedbed
