#include "protocols/maelstrom/harness/harness.h"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "protocols/maelstrom/harness/results.h"
#include "protocols/maelstrom/host/dialect.h"
#include "protocols/maelstrom/spec_host.h"
#include "protocols/maelstrom/workloads/kind.h"
#include "sim/check/payload.h"
#include "sim/core/stack_pool.h"
#include "sim/run/qualification.h"
#include "sim/run/simulation.h"
#include "sim/world/world.h"

namespace seedbed::maelstrom::harness {
namespace {

// From a host to the router, or back. It stands for the time that Maelstrom's pipes take,
// and lets virtual time pass while programs exchange messages without latency.
constexpr Duration kPipeDelay = 100us;

// Collects what hosts report about their programs.
class HostWatcher final : public EventSink {
 public:
  explicit HostWatcher(const Directory& directory) : directory_(directory) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kReached);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kReached) {
      ++reached_[std::string(event.name)];
    } else if (const auto* found = payload_as<wire::Breakdown>(event); found && !breakdown_) {
      breakdown_ = *found;
      breakdown_->set_what(directory_.name(event.node) +
                           predicate_of(kDialect.read(event).value(), kDialect));
    }
  }

  // The first one. Its `what` begins with the name of the node.
  const std::optional<wire::Breakdown>& breakdown() const { return breakdown_; }
  std::vector<std::string> level() const {
    std::vector<std::string> sentences;
    for (const ProbeSpec& probe : host_probes()) {
      if (auto sentence = qualification(probe, {reached_.begin(), reached_.end()}))
        sentences.push_back(*std::move(sentence));
    }
    return sentences;
  }

 private:
  const Directory& directory_;
  std::optional<wire::Breakdown> breakdown_;
  std::map<std::string, uint64_t> reached_;
};

HostOptions options_of_host(const Setup& setup, const Directory& directory, size_t index,
                            const Observers& observers) {
  HostOptions options = host_options(setup, directory);
  options.bare_envelope = true;
  options.router = NodeId{static_cast<uint32_t>(setup.servers.size() + 1)};
  options.operator_name = fmt::format("c{}", index);
  if (observers.on_stderr) {
    options.on_stderr = [&observers, index](std::string_view text) {
      observers.on_stderr(index, text);
    };
  }
  return options;
}

// Adds the reason why a test ended early, unless it ran to its end.
void explain_end(const Scheduler& scheduler, const HostWatcher& hosts, Record& record,
                 Report& report) {
  if (scheduler.end() == RunEnd::kCompleted) return;
  const std::optional<wire::Breakdown>& breakdown = hosts.breakdown();
  // Maelstrom stops reading from a node that has printed an invalid message, so that it fails.
  report.validity = Validity::kInvalid;
  if (breakdown) {
    record.failure = breakdown->what();
    if (!breakdown->due().empty()) record.failure += "; expected: " + breakdown->due();
    if (breakdown->kind() != wire::Breakdown::MISSPOKE) report.validity = Validity::kUnknown;
  } else if (record.failure.empty()) {
    record.failure = fmt::format("the test was cut off ({}): {}", to_string(scheduler.end()),
                                 scheduler.end_message());
    report.validity = Validity::kUnknown;
  }
  report.aborted = !record.is_set_up || (breakdown && breakdown->kind() == wire::Breakdown::FAILED);
  if (report.aborted) report.validity = Validity::kUnknown;
  report.findings.push_back(record.failure);
}

// Runs the world. Fills in `record`, and what `report` says about the run itself.
void simulate(const Scenario& scenario, uint64_t seed, const Settings& settings,
              const Observers& observers, Workload& workload, Record& record, Report& report) {
  const Setup setup = make_setup(scenario);
  Directory directory;
  for (size_t i = 0; i < settings.nodes.size(); ++i)
    directory.add(setup.servers.at(i), settings.nodes[i], Directory::Role::kServer);
  const Kind& kind = kind_named(setup.workload);
  const Json topology = kind.briefing == nullptr
                            ? Json()
                            : kind.briefing(directory, setup.options_as<wire::Options>());
  HostWatcher hosts(directory);
  Choices choices(seed);
  StackPool stacks;
  // The driver ends the test. Every wait of a client has a timeout.
  Scheduler scheduler(choices, stacks, {.limits = {.end = kNever, .events = UINT64_MAX}});
  scheduler.stream().watch(hosts);
  World world(scheduler, {.network = {.latency = {.min = kPipeDelay, .mean = kPipeDelay}}});
  for (size_t i = 0; i < settings.nodes.size(); ++i) {
    world.add_node({.name = settings.nodes[i], .process = [&, i](Env& env) {
                      return std::make_unique<Host>(
                          env, directory, options_of_host(setup, directory, i, observers));
                    }});
  }
  const DriverParts parts{world,        directory, settings, observers,
                          kind.replies, topology,  workload, record};
  // No server can have this name, which has a blank.
  world.start(world.add_node({.name = "maelstrom test", .process = [&](Env& env) {
                                return std::make_unique<Driver>(env, parts);
                              }}));
  for (const NodeId server : setup.servers) world.start(server);
  scheduler.run();
  report.trace_hash = scheduler.stream().hash();
  report.virtual_time = scheduler.now() - kStart;
  report.level = hosts.level();
  explain_end(scheduler, hosts, record, report);
}

}  // namespace

Report run_test(const Scenario& scenario, const Settings& settings, uint64_t seed,
                const Observers& observers) {
  const std::unique_ptr<Workload> workload =
      make_test_workload(scenario.data.workload().kind(), settings);
  Record record;
  Report report;
  simulate(scenario, seed, settings, observers, *workload, record, report);
  Analysis analysis = analyze(record, *workload, settings);
  if (record.failure.empty()) {
    report.validity = analysis.validity;
    report.findings = std::move(analysis.findings);
  }
  report.notes = std::move(analysis.notes);
  Edn own = Edn::map();
  own.with("seed", Edn::number(seed))
      .with("trace-hash", Edn::string(fmt::format("{:016x}", report.trace_hash)))
      .with("findings", Edn::of(report.findings))
      .with("notes", Edn::of(report.notes));
  report.results = analysis.details.with("seedbed", own).with("valid?", to_edn(report.validity));
  report.history = std::move(record.ops);
  return report;
}

}  // namespace seedbed::maelstrom::harness
