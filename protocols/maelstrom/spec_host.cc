#include "protocols/maelstrom/spec_host.h"

#include <fmt/format.h>

#include "protocols/maelstrom/host/dialect.h"
#include "protocols/maelstrom/workloads/built_in.h"
#include "protocols/maelstrom/workloads/kind.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/programs/channels/workload_shape.h"
#include "sim/programs/node/node_options.h"
#include "sim/programs/node/placeholders.h"
#include "sim/programs/node/prepared_host.h"
#include "sim/programs/node/role_rules.h"
#include "sim/programs/node/supervision.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::maelstrom {
namespace {

HostOptions options_of_node(Env& env, const Setup& setup, const Directory& directory) {
  const NodeId node = env.self();
  HostOptions options = host_options(setup, directory);
  const run::Role* role = role_of(*setup.scenario, node);
  if (role == nullptr || role->command().empty())
    options.records = setup.options_as<wire::Options>().command_records();
  if (role == nullptr) return options;
  options.command = programs::command_of_node(setup, node);
  options.is_set_up = has_own_setup(*role);
  options.origin = setup.views->get<SetupPhase>(&env.scheduler())->origin();
  options.role = role->name();
  options.roles = nodes_by_role(setup);
  options.records_operations = has_own_workload(*setup.scenario);
  if (options.records_operations) options.workload = programs::shape_of(setup.scenario->workload());
  return options;
}

// The fields that only programs with sockets and files of their own understand.
std::optional<Objection> objection_to_fields_of_servers(const run::Scenario& data) {
  const auto objection = [](const std::string& field) {
    return Objection{field, fmt::format("{} is for programs that open their own sockets: add "
                                        "'protocol: \"servers\"'",
                                        field)};
  };
  if (!data.setup().empty()) return objection("setup");
  if (!data.test_template().empty()) return objection("test_template");
  for (int i = 0; i < data.role_size(); ++i) {
    const run::Role& role = data.role(i);
    const auto field = [i](const char* name) { return fmt::format("role[{}].{}", i, name); };
    if (!role.ready().empty()) return objection(field("ready"));
    if (!role.leader().empty()) return objection(field("leader"));
    if (!role.earlier_command().empty()) return objection(field("earlier_command"));
    if (role.spares() > 0) return objection(field("spares"));
    if (!role.add_member().empty()) return objection(field("add_member"));
    if (!role.remove_member().empty()) return objection(field("remove_member"));
    if (!role.join_command().empty()) return objection(field("join_command"));
    if (!role.data_path().empty()) return objection(field("data_path"));
    if (role.ends_setup()) return objection(field("ends_setup"));
    if (role.restart_from_template()) return objection(field("restart_from_template"));
  }
  return std::nullopt;
}

// Variables need a process, and the files of a set-up exist only under the supervisor.
std::optional<Objection> objection_to_level(const Setup& setup) {
  const run::Scenario& data = *setup.scenario;
  const auto level = setup.options_as<wire::Options>().supervision().level();
  const bool may_supervise = !data.real_time() && (level == wire::Supervision::AUTO ||
                                                   level == wire::Supervision::SUPERVISED);
  for (int i = 0; i < data.role_size(); ++i) {
    const run::Role& role = data.role(i);
    const std::string field = fmt::format("role[{}]", i);
    const bool is_loaded = is_shared_object({.line = command_of(data, &role).line});
    if (is_loaded && (has_own_setup(role) || !role.env().empty())) {
      return Objection{field, field +
                                  " is a shared object, which runs inside Seedbed, and has "
                                  "neither variables, files nor a set-up of its own"};
    }
    if (has_own_setup(role) && !may_supervise) {
      return Objection{field, field +
                                  " has files or a set-up, which exist only under the "
                                  "supervisor: leave real time and the level out"};
    }
  }
  return std::nullopt;
}

// The process that `make` returns, after the set-up if the scenario has one.
std::unique_ptr<Process> after_setup(Env& env, const Setup& setup, ProcessFactory make) {
  if (!has_setup_phase(*setup.scenario)) return make(env);
  const auto& options = setup.options_as<wire::Options>();
  const programs::NodeOptions of_nodes{.dialect = kDialect,
                                       .limits = limits_of(setup),
                                       .supervision = options.supervision(),
                                       .shows_logs = options.show_stderr()};
  return make_prepared_host(env, setup, of_nodes, std::move(make));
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

}  // namespace

void set_host_defaults(wire::Options& defaults) {
  defaults.set_step_limit_ms(5000);
  defaults.set_memory_limit_mib(1024);
  defaults.set_messages_per_second(20'000);
  *defaults.mutable_supervision() = programs::default_supervision();
}

std::vector<OptionSpec> host_option_specs() {
  constexpr int64_t kLarge = 100'000'000;
  return {
      {"step_limit_ms", "processor time for one step of a node", 1, kLarge},
      {"memory_limit_mib", "resident memory of a node with its child processes", 1, kLarge},
      {"messages_per_second", "messages from one node, in virtual time", 1, kLarge},
      {"command_records", "which records count of the nodes that run the scenario's command"},
      {"supervision", "how programs run in virtual time: see docs/reference/programs.md"},
  };
}

std::optional<Objection> objection_to_host(const Setup& setup) {
  if (auto objection = objection_to_fields_of_servers(*setup.scenario)) return objection;
  if (auto objection = objection_to_level(setup)) return objection;
  if (auto objection = programs::objection_to_texts(setup, programs::BracesInCommand::kText))
    return objection;
  return programs::objection_to_supervision(setup.options_as<wire::Options>().supervision(),
                                            *setup.scenario);
}

ChildLimits limits_of(const Setup& setup) {
  return programs::limits_of(setup.options_as<wire::Options>(), *setup.scenario);
}

std::vector<ProbeSpec> host_probes() {
  std::vector<ProbeSpec> probes{
      {"maelstrom.cooperative",
       "Mode: cooperative. The nodes say when they are done, and their time is virtual.", true},
      {"maelstrom.unmodified",
       "Mode: unmodified. The nodes are watched until they sleep. If they rely on timers of their "
       "own, add --real-time.",
       true},
      {"maelstrom.supervised",
       "Mode: supervised. The nodes' clocks, threads and random numbers follow the seed.", true},
      {"maelstrom.real_time",
       "Mode: real time. This run is NOT REPRODUCIBLE: the seed fixes only its faults and "
       "requests.",
       true},
      {"maelstrom.in_process", "Mode: in process. The nodes are C++ over Env.", true},
      {"maelstrom.built_in",
       "The nodes are the built-in example. Test your own with --command ./node.", true},
      {"maelstrom.pending_timer",
       "A node may have had a timer pending, which virtual time does not fire at this level. A "
       "check that this could break is inconclusive instead of violated.",
       true}};
  const std::vector<ProbeSpec> shared = programs::supervision_probes("maelstrom");
  probes.insert(probes.end(), shared.begin(), shared.end());
  return probes;
}

HostOptions host_options(const Setup& setup, const Directory& directory) {
  const auto& options = setup.options_as<wire::Options>();
  const Kind& kind = kind_named(setup.workload);
  return {.command = {.line = setup.scenario->command(), .directory = setup.scenario->directory()},
          .limits = limits_of(setup),
          .real_time = setup.scenario->real_time(),
          .show_stderr = options.show_stderr(),
          .messages_per_second = static_cast<uint64_t>(options.messages_per_second()),
          .briefing = kind.briefing == nullptr ? Json() : kind.briefing(directory, options),
          .unordered = kind.unordered,
          .bare_envelope = options.bare_envelope(),
          .supervision = options.supervision(),
          .run_state = programs::run_state_of(setup),
          .setup = &setup};
}

std::unique_ptr<Process> make_client_host(Env& env, const Setup& setup, const Directory& directory,
                                          const ClientTask& task) {
  return after_setup(env, setup, [&setup, directory, task](Env& node) {
    HostOptions options = options_of_node(node, setup, directory);
    options.client.emplace(task);
    return std::make_unique<Host>(node, directory, std::move(options));
  });
}

std::unique_ptr<Process> make_server(Env& env, const Setup& setup, const Directory& directory) {
  return after_setup(env, setup, [&setup, directory](Env& node) -> std::unique_ptr<Process> {
    const ChildCommand command = programs::command_of_node(setup, node.self());
    if (!command.line.empty() && !is_shared_object(command))
      return std::make_unique<Host>(node, directory, options_of_node(node, setup, directory));
    const Kind& kind = kind_named(setup.workload);
    return std::make_unique<Endpoint>(
        node, directory, [command, &kind](Endpoint& end) { run_in_process(end, command, kind); });
  });
}

}  // namespace seedbed::maelstrom
