#include "sim/real/server.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <thread>
#include <utility>

#include "sim/real/scenario_node.h"
#include "sim/run/components/components.h"
#include "sim/run/components/operation_numbers.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/plan/subject.h"
#include "sim/run/simulation.h"
#include "sim/world/log_line.pb.h"

namespace seedbed::real {
namespace {

constexpr Duration kRestartDelay = 50ms;  // after Env::fail_stop()
constexpr int kOperationBitsOfIncarnation = 40;

// Logs the lines of Env::log(), and the probes for which the protocol has a caption.
class ProbeLog final : public EventSink {
 public:
  ProbeLog(const ProtocolSpec& protocol, const ServerOptions& options)
      : caption_(protocol.caption), log_(options.log) {}

  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override {
    if (const auto* line = dynamic_cast<const world::LogLine*>(event.payload)) {
      return log_(line->text());
    }
    const std::string text = caption_ ? caption_(event) : "";
    if (!text.empty()) log_(text);
  }

 private:
  std::function<std::string(const TraceEvent& event)> caption_;
  std::function<void(std::string_view line)> log_;
};

// The usual soft limit of 1,024 descriptors is below the transport's limit of connections.
void raise_descriptor_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

void number_operations_by_incarnation(const Setup& setup, const RealNode& node) {
  const uint64_t earlier_incarnations = number(node.incarnation()) - 1;
  for (const auto& component : setup.components) {
    OperationNumbers& numbers = *component->setup.views->get<OperationNumbers>();
    numbers.last[node.id()] = earlier_incarnations << kOperationBitsOfIncarnation;
    numbers.end = (earlier_incarnations + 1) << kOperationBitsOfIncarnation;
  }
}

// The present version, or the earlier one that the scenario starts with.
ProcessFactory server_factory(const Scenario& scenario, const Setup& setup) {
  auto make = scenario.protocol->make_process;
  for (const VersionSpec& version : scenario.protocol->earlier) {
    if (version.name == setup.start_version) make = version.make_process;
  }
  return [make, &setup](Env& env) { return make(env, setup); };
}

struct IncarnationEnd {
  bool is_fail_stop = false;
  std::string why;
};

IncarnationEnd run_incarnation(const Scenario& scenario, const ServerOptions& options,
                               const std::function<void()>& listening) {
  const Setup setup = make_setup(scenario);
  ProbeLog probe_log(*scenario.protocol, options);
  EventLoop loop;
  Scheduler& scheduler = loop.scheduler();
  if (options.logs_probes) scheduler.stream().watch(probe_log);
  RealNodeOptions own = node_options(scenario, options.self, options.addresses, options.data);
  own.bind_host = options.bind_host;
  own.failed = [&](std::string_view why) { scheduler.stop(RunEnd::kStopped, std::string(why)); };
  own.warn = options.log;
  if (const auto& serve = scenario.protocol->serve_outside_client) {
    own.serve_outside_client = [&](Env& env, OutsideClient& client) { serve(env, setup, client); };
  }
  RealNode node(loop, std::move(own));
  number_operations_by_incarnation(setup, node);
  node.start(server_factory(scenario, setup));
  if (listening) listening();
  const RunEnd end = loop.run();
  return {.is_fail_stop = end == RunEnd::kStopped, .why = scheduler.end_message()};
}

}  // namespace

void require_real_support(const Scenario& scenario) {
  if (subject_of(scenario).has_processes) {
    throw ConfigError(fmt::format(
        "the servers of {} are programs, and only protocols that are written against Env run on "
        "real sockets",
        scenario.name));
  }
  if (sabotage_of(scenario) != Sabotage::kNone) {
    throw ConfigError(
        fmt::format("{} is planted in the simulated world, so it has no effect on a real machine",
                    scenario.mutant));
  }
}

std::string run_server(const Scenario& scenario, const ServerOptions& options) {
  raise_descriptor_limit();
  IncarnationEnd end = run_incarnation(scenario, options, options.listening);
  while (end.is_fail_stop) {
    options.log(fmt::format("restarts, because it stopped itself: {}", end.why));
    std::this_thread::sleep_for(kRestartDelay);
    end = run_incarnation(scenario, options, nullptr);
  }
  return end.why;
}

}  // namespace seedbed::real
