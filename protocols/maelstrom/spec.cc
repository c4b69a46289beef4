#include "protocols/maelstrom/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "protocols/maelstrom/checks/conduct.h"
#include "protocols/maelstrom/host/host.h"
#include "protocols/maelstrom/words.h"
#include "protocols/maelstrom/workloads/built_in.h"
#include "protocols/maelstrom/workloads/kind.h"
#include "sim/check/transactions/isolation_level.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::maelstrom {
namespace {

const wire::Options& default_options() {
  static const wire::Options options = [] {
    wire::Options defaults;
    defaults.set_client_timeout_ms(1000);
    defaults.set_consistency("strict-serializable");
    defaults.set_read_percent(40);
    defaults.set_step_limit_ms(5000);
    defaults.set_memory_limit_mib(1024);
    defaults.set_messages_per_second(20'000);
    return defaults;
  }();
  return options;
}

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kLarge = 100'000'000;
  return {
      {"client_timeout_ms", "how long a client waits for a reply", 1, kLarge},
      {"topology", "the neighbours that each broadcast node is given"},
      {"consistency", "the isolation level that transactions must keep"},
      {"read_percent", "the share of reads", 0, 100},
      {"no_services", "nodes may use only each other and their disks"},
      {"show_stderr", "copy the nodes' stderr to the terminal"},
      {"always_available", "check that a running node serves every request"},
      {"messages_per_operation", "check this bound on messages between servers; 0: none", 0,
       kLarge},
      {"staleness_ms", "how stale a read of a cache may be", 0, kLarge},
      {"reads_skip_disk", "check that reads write nothing"},
      {"majority_writes", "check that writes wait for a majority"},
      {"synced_writes", "check that writes wait for the disks of a majority"},
      {"step_limit_ms", "real time for one step of a node", 1, kLarge},
      {"memory_limit_mib", "resident memory of a node with its child processes", 1, kLarge},
      {"messages_per_second", "messages from one node, in virtual time", 1, kLarge},
  };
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
        Bounded{"clients", setup.clients.size(), 1, 1000}}) {
    if (value < least || value > most)
      return Objection{name, fmt::format("{} = {} is outside {}..{}", name, value, least, most)};
  }
  if (setup.scenario->network().deliver_corrupt()) {
    return Objection{"network.deliver_corrupt",
                     "programs get their messages whole or not at all: leave deliver_corrupt out"};
  }
  return std::nullopt;
}

Directory directory_of(const Setup& setup) {
  Directory directory;
  for (const NodeId node : setup.servers)
    directory.add(node, fmt::format("n{}", number(node)), Directory::Role::kServer);
  for (const NodeId node : setup.clients)
    directory.add(node, fmt::format("c{}", number(node)), Directory::Role::kClient);
  if (setup.options_as<wire::Options>().no_services()) return directory;
  for (size_t i = 0; i < setup.services.size(); ++i) {
    directory.add(setup.services[i], kind_named(setup.workload).services[i].first,
                  Directory::Role::kService);
  }
  return directory;
}

void run_in_process(Endpoint& node, const ChildCommand& command, const Kind& kind) {
  if (command.line.empty()) {
    if (kind.serve == nullptr)
      return break_down(node.env(), wire::Breakdown::FAILED,
                        "has no program: name one with --command", "");
    node.env().reached("maelstrom.built_in");
    return run_built_in_node(node, kind);
  }
  void (*main)(Endpoint&) = nullptr;
  try {
    main = reinterpret_cast<decltype(main)>(symbol_in(command, "seedbed_node"));
  } catch (const ChildFailure& failure) {
    return break_down(node.env(), wire::Breakdown::FAILED, failure.what(), "");
  }
  node.env().reached("maelstrom.in_process");
  main(node);
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  const Kind& kind = kind_named(setup.workload);
  const ChildCommand command{.line = setup.scenario->command(),
                             .directory = setup.scenario->directory()};
  const Directory directory = directory_of(setup);
  if (command.line.empty() || is_shared_object(command)) {
    return std::make_unique<Endpoint>(
        env, directory, [command, &kind](Endpoint& node) { run_in_process(node, command, kind); });
  }
  return std::make_unique<Host>(
      env, directory,
      HostOptions{.command = command,
                  .limits = {.step = std::chrono::milliseconds(options.step_limit_ms()),
                             .memory_bytes = static_cast<size_t>(options.memory_limit_mib()) << 20},
                  .real_time = setup.scenario->real_time(),
                  .show_stderr = options.show_stderr(),
                  .messages_per_second = static_cast<uint64_t>(options.messages_per_second()),
                  .briefing = kind.briefing == nullptr ? Json() : kind.briefing(directory, options),
                  .unordered = kind.unordered});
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
      return checker;
    };
  }
  return specs;
}

std::vector<ProbeSpec> levels() {
  return {
      {"maelstrom.cooperative",
       "Level: cooperative. The nodes say when they are done, and their time is virtual.", true},
      {"maelstrom.unmodified",
       "Level: unmodified. The nodes are watched until they sleep. If they rely on timers of their "
       "own, add --real-time.",
       true},
      {"maelstrom.real_time",
       "Level: real time. This run is NOT REPRODUCIBLE: the seed fixes only its faults and "
       "requests.",
       true},
      {"maelstrom.in_process", "Level: in process. The nodes are C++ over Env.", true},
      {"maelstrom.built_in",
       "The nodes are the built-in example. Test your own with --command ./node.", true}};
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
  spec.make_process = make_process;
  spec.make_client = make_client;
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
  spec.probes = levels();
  spec.caption = caption;
  spec.content = content;
  spec.message_name = name_of_message;
  return spec;
}

}  // namespace seedbed::maelstrom
