// The options of `seedbed run --real` and `seedbed serve`.
#include <memory>

#include "tools/cli/common/verb.h"
#include "tools/cli/real/run_real.h"
#include "tools/cli/real/serve.h"

namespace seedbed {

void RealRunArguments::add_to(CLI::App& verb) {
  CLI::Option* real =
      verb.add_flag("--real", wanted, "Run the servers as processes, on real sockets and files");
  for (const char* name :
       {"--trace", "--record", "--twice", "--keep-files", "--strace", "--real-time"}) {
    real->excludes(name);
  }
  verb.add_option("--addresses", addresses, "Use servers that `serve` runs at these addresses")
      ->type_name("LIST")
      ->needs(real);
  verb.add_option("--data", data, "Keep the files of a real run there")
      ->type_name("DIR")
      ->needs(real);
  verb.add_option("--history", history, "Write what the clients of a real run saw, for check")
      ->type_name("FILE")
      ->needs(real);
}

void add_serve(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ServeArguments>();
  CLI::App& verb =
      add_verb(app, "serve", "Run the servers of a scenario on real sockets and files",
               "  seedbed serve redis_cluster/calm\n"
               "  seedbed serve raft/calm --port 9000 --data raft-data\n"
               "  seedbed serve raft/calm --set servers=3 --node 2 --data raft-data \\\n"
               "    --addresses db1:7001,db2:7001,db3:7001\n\n"
               "There is no authentication and no encryption.");
  verb.add_option("SCENARIO", arguments->scenario, "A path, or a name of `seedbed list scenarios`")
      ->required();
  CLI::Option* port =
      verb.add_option("--port", arguments->port, "Server K listens on 127.0.0.1:BASE+K [7000]")
          ->type_name("BASE");
  verb.add_option("--addresses", arguments->addresses, "HOST:PORT of each server, with commas")
      ->type_name("LIST")
      ->excludes(port);
  CLI::Option* data =
      verb.add_option("--data", arguments->data, "Keep the servers' files there [temporary]")
          ->type_name("DIR");
  CLI::Option* node =
      verb.add_option("--node", arguments->node, "Run only server K, in this process")
          ->type_name("K")
          ->needs(data);
  verb.add_option("--bind", arguments->bind, "Listen there instead of on the server's own host")
      ->type_name("HOST")
      ->needs(node);
  verb.add_option("--seed", arguments->seed, "For what the scenario draws, such as options [1]")
      ->type_name("N");
  arguments->selection.add_to(verb);
  // These select programs, which cannot be served.
  for (const char* name : {"--command", "--level", "--real-time"}) {
    verb.remove_option(verb.get_option(name));
  }
  verb.add_flag("--verbose", arguments->verbose, "Log what the servers do, such as elections");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return serve_scenario(*arguments, context); }; });
}

}  // namespace seedbed
