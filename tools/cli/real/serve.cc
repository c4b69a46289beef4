#include "tools/cli/real/serve.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <thread>

#include "sim/core/check.h"
#include "sim/real/address.h"
#include "sim/real/server.h"
#include "sim/run/plan/nodes.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/real/local_cluster.h"

namespace seedbed {
namespace {

constexpr uint64_t kDefaultBasePort = 7000;
constexpr Duration kServePollInterval = 20ms;

std::vector<Address> addresses_to_serve(const ServeArguments& arguments, const Scenario& resolved) {
  if (arguments.addresses) return addresses_of_servers(*arguments.addresses, resolved);
  const auto servers = static_cast<uint64_t>(servers_of(resolved.data));
  const uint64_t base = arguments.port
                            ? parse_count("--port", *arguments.port, 0, UINT16_MAX - servers)
                            : kDefaultBasePort;
  std::vector<Address> addresses;
  for (uint64_t id = 1; id <= servers; ++id) {
    addresses.push_back(
        {.host = std::string(real::kLoopbackHost), .port = static_cast<uint16_t>(base + id)});
  }
  return addresses;
}

void print_server(NodeId server, const std::vector<Address>& addresses, pid_t pid) {
  fmt::print("n{} {} pid {}\n", number(server), real::address_text(addresses[number(server) - 1]),
             pid);
  std::fflush(stdout);
}

int serve_one(const ServeArguments& arguments, const Scenario& resolved,
              const LocalCluster& cluster) {
  std::string_view digits = *arguments.node;
  if (digits.starts_with('n')) digits.remove_prefix(1);
  const NodeId self{
      static_cast<uint32_t>(parse_count("--node", digits, 1, cluster.addresses.size()))};
  const auto log = [self](std::string_view line) {
    print_log_line(fmt::format("n{}: {}", number(self), line));
  };
  log(real::run_server(resolved,
                       {.self = self,
                        .addresses = cluster.addresses,
                        .bind_host = arguments.bind,
                        .data = cluster.data,
                        .logs_probes = cluster.verbose,
                        .listening = [&] { print_server(self, cluster.addresses, getpid()); },
                        .log = log}));
  return kExitFinding;
}

std::string restart_command(const Context& context, const Selection& selection,
                            const ServeArguments& arguments, const LocalCluster& cluster,
                            NodeId server) {
  std::string command =
      fmt::format("{} serve {} --node {} --data {}", context.called, selection.arguments,
                  number(server), shell_word(cluster.data.string()));
  if (arguments.port) command += " --port " + shell_word(*arguments.port);
  if (arguments.addresses) command += " --addresses " + shell_word(*arguments.addresses);
  if (arguments.seed != ServeArguments().seed) command += " --seed " + seed_text(cluster.seed);
  return command;
}

int serve_all(const ServeArguments& arguments, const Selection& selection,
              const LocalCluster& cluster, const Context& context) {
  const InterruptGuard guard;
  real::ServerProcesses servers(cluster.addresses.size(),
                                server_command(context, selection, cluster), print_log_line);
  for (; !servers.all_listen(); std::this_thread::sleep_for(kServePollInterval)) {
    if (interrupted()) return kExitInterrupted;
    if (const auto exit = servers.poll()) {
      throw ConfigError(fmt::format("n{} did not start: it {}", number(exit->server), exit->how));
    }
  }
  for (uint32_t id = 1; id <= cluster.addresses.size(); ++id) {
    print_server(NodeId{id}, cluster.addresses, servers.pid(NodeId{id}));
  }
  fmt::print("ready\n");
  std::fflush(stdout);
  print_log_line(fmt::format("The files are in {}. Ctrl-C stops the servers{}.",
                             cluster.data.string(),
                             arguments.data ? "" : " and removes the files"));
  // Servers that the user has started again still need the files, so only an interrupt ends this.
  for (; !interrupted(); std::this_thread::sleep_for(kServePollInterval)) {
    if (const auto exit = servers.poll()) {
      print_log_line(
          fmt::format("n{} {}. To start it again:\n  {}", number(exit->server), exit->how,
                      restart_command(context, selection, arguments, cluster, exit->server)));
    }
  }
  return kExitExpected;
}

}  // namespace

int serve_scenario(const ServeArguments& arguments, const Context& context) {
  const Selection selection = select(context, arguments.selection, arguments.scenario);
  const uint64_t seed = parse_seed(arguments.seed);
  const Scenario resolved = resolve(selection.scenario, seed);
  real::require_real_support(resolved);
  const std::vector<Address> addresses = addresses_to_serve(arguments, resolved);
  const DataDirectory data(arguments.data);
  const LocalCluster cluster{
      .seed = seed, .addresses = addresses, .data = data.path(), .verbose = arguments.verbose};
  return arguments.node ? serve_one(arguments, resolved, cluster)
                        : serve_all(arguments, selection, cluster, context);
}

}  // namespace seedbed
