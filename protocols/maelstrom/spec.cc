#include "protocols/maelstrom/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "protocols/maelstrom/checks/conduct.h"
#include "protocols/maelstrom/spec_host.h"
#include "protocols/maelstrom/words.h"
#include "protocols/maelstrom/workloads/kind.h"
#include "sim/check/isolation/isolation_level.h"
#include "sim/programs/checks/checks.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::maelstrom {
namespace {

const wire::Options& default_options() {
  static const wire::Options options = [] {
    wire::Options defaults;
    defaults.set_client_timeout_ms(1000);
    defaults.set_consistency("strict-serializable");
    defaults.set_read_percent(40);
    set_host_defaults(defaults);
    return defaults;
  }();
  return options;
}

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kLarge = 100'000'000;
  std::vector<OptionSpec> specs{
      {"client_timeout_ms", "how long a client waits for a reply", 1, kLarge},
      {"topology", "the neighbours that each broadcast node is given"},
      {"consistency", "the isolation level that transactions must keep"},
      {"read_percent", "the share of reads", 0, 100},
      {"no_services", "nodes may use only each other and their disks"},
      {"show_stderr", "copy the nodes' stderr to the terminal"},
      {"names_from_n0", "the servers are n0, n1, ..., as with Maelstrom's --node-count"},
      {"bare_envelope", "messages have only Maelstrom's fields: no clocks, no offer to cooperate"},
      {"always_available", "check that a running node serves every request"},
      {"messages_per_operation", "check this bound on messages between servers; 0: none", 0,
       kLarge},
      {"staleness_ms", "how stale a read of a cache may be", 0, kLarge},
      {"reads_skip_disk", "check that reads write nothing"},
      {"majority_writes", "check that writes wait for a majority"},
      {"synced_writes", "check that writes wait for the disks of a majority"},
  };
  const std::vector<OptionSpec> of_host = host_option_specs();
  specs.insert(specs.end(), of_host.begin(), of_host.end());
  return specs;
}

std::optional<Objection> objection_to(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  if (find_level(options.consistency()) == nullptr) {
    return Objection{
        "options",
        fmt::format("options.consistency: '{}' is no isolation level (seedbed list levels)",
                    options.consistency())};
  }
  using Bounded = std::tuple<const char*, int64_t, int64_t, int64_t>;
  for (const auto& [name, value, least, most] :
       {Bounded{"servers", setup.servers.size(), 1, 150},
        Bounded{"clients", setup.clients.size(), has_own_workload(*setup.scenario) ? 0 : 1,
                1000}}) {
    if (value < least || value > most)
      return Objection{name, fmt::format("{} = {} is outside {}..{}", name, value, least, most)};
  }
  if (setup.scenario->network().deliver_corrupt()) {
    return Objection{"network.deliver_corrupt",
                     "programs get their messages whole or not at all: leave deliver_corrupt out"};
  }
  if (auto objection = programs::objection_to_history(*setup.scenario)) return objection;
  return objection_to_host(setup);
}

Directory directory_of(const Setup& setup) {
  Directory directory;
  for (const NodeId node : setup.servers)
    directory.add(node, server_name(setup, node), Directory::Role::kServer);
  for (const NodeId node : setup.clients)
    directory.add(node, fmt::format("c{}", number(node)), Directory::Role::kClient);
  if (setup.options_as<wire::Options>().no_services()) return directory;
  for (size_t i = 0; i < setup.services.size(); ++i) {
    directory.add(setup.services[i], kind_named(setup.workload).services[i].first,
                  Directory::Role::kService);
  }
  return directory;
}

std::unique_ptr<Client> make_client(Env& env, const Setup& setup) {
  const Kind& kind = kind_named(setup.workload);
  const std::chrono::milliseconds timeout(setup.options_as<wire::Options>().client_timeout_ms());
  return std::make_unique<Session>(env, directory_of(setup),
                                   Session::Options{kind.ask, kind.replies, timeout, kind.retries});
}

WorkloadSpec workload_spec(const Kind& kind) {
  WorkloadSpec spec{.name = kind.name,
                    .meaning = kind.meaning,
                    .make = make_workload,
                    .ends_with_reads = kind.ends_with_reads};
  for (const auto& [name, serve] : kind.services) {
    spec.services.push_back({name, [main = serve](Env& env, const Setup& setup) {
                               return std::make_unique<Endpoint>(env, directory_of(setup), main);
                             }});
  }
  return spec;
}

// Several workloads may have a check of the same name. It is listed once, at the position of its
// last occurrence, and runs the version of the scenario's workload.
std::vector<CheckSpec> checks_of_workloads() {
  std::vector<CheckSpec> specs;
  for (const Kind& kind : kinds()) {
    for (CheckSpec spec : kind.checks) {
      std::erase_if(specs, [&](const CheckSpec& known) { return known.name == spec.name; });
      spec.make = [name = spec.name](const Setup& setup) -> std::unique_ptr<Checker> {
        for (const CheckSpec& own : kind_named(setup.workload).checks) {
          if (own.name == name) return own.make(setup);
        }
        return nullptr;
      };
      specs.push_back(std::move(spec));
    }
  }
  return specs;
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs;
  for (const auto& group : {checks_of_conduct(), checks_of_workloads(), checks_of_service()}) {
    specs.insert(specs.end(), group.begin(), group.end());
  }
  for (CheckSpec& spec : specs) {
    spec.make = [make = spec.make](const Setup& setup) {
      std::unique_ptr<Checker> checker = make(setup);
      if (checker != nullptr) {
        setup.views->get<Observed>()->watch(directory_of(setup), kind_named(setup.workload).replies,
                                            number(setup.services.back()));
      }
      return excuse_pending_timers(std::move(checker), setup);
    };
  }
  // An assertion or a checker that fails says more than the checks of the workload, and less than a
  // program that has died.
  const std::vector<CheckSpec> of_records = programs::checks_of_records(limits_of);
  specs.insert(specs.begin() + std::ssize(checks_of_conduct()), of_records.begin(),
               of_records.end());
  specs.push_back(programs::check_of_work());
  specs.push_back(programs::check_of_gaps(programs::HasDataDirectory::kNo));
  return specs;
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "maelstrom", .summary = "your own nodes, as programs in any language"};
  spec.runs_commands = true;
  spec.default_options = &default_options();
  spec.options = option_specs();
  spec.objects_to = objection_to;
  for (const Kind& kind : kinds()) {
    spec.workloads.push_back(kind.name);
    spec.own_workloads.push_back(workload_spec(kind));
  }
  // The scenario alone decides which faults a program must survive. No node is lost permanently.
  spec.survives = [](const Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size()),
                     .servers_lost = 0,
                     .survives_power_loss = true,
                     .clock_drift_ppm = 1'000'000,
                     .clock_error = std::chrono::hours(24)};
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    return make_server(env, setup, directory_of(setup));
  };
  spec.make_client = make_client;
  spec.make_client_program = [](Env& env, const Setup& setup, const ClientTask& task) {
    return make_client_host(env, setup, directory_of(setup), task);
  };
  spec.services_of_roles = workload_spec(kind_named("")).services;
  spec.part = [](const Setup& setup, NodeId server) {
    const run::Role* role = role_of(*setup.scenario, server);
    return role == nullptr ? std::string() : role->name();
  };
  spec.checks = checks();
  const std::string not_promised = "this workload does not promise it";
  spec.guarantees = {
      {Guarantee::kCoherence,
       {"Linearizable", "ReachesAll", "ReadsCatchUp", "OffsetsAgree", "SetsConverge",
        "ReadsAreFresh"},
       not_promised},
      {Guarantee::kIsolation, {"Isolated"}, not_promised},
      {Guarantee::kDurability,
       {"ReachesAll", "NoIncrementLost", "PollsSkipNothing", "AtLeastOnce", "NoWriteLost"},
       not_promised}};
  spec.probes = host_probes();
  spec.caption = caption;
  spec.content = content;
  spec.message_name = name_of_message;
  return spec;
}

}  // namespace seedbed::maelstrom
