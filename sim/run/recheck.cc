#include "sim/run/recheck.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "sim/core/event_stream.h"
#include "sim/run/failover/leadership.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/progress/timing.h"
#include "sim/run/progress/work_progress.h"
#include "sim/run/roles/host_trouble.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/simulation.h"
#include "sim/run/stored/absent_fields.h"
#include "sim/run/tallies.h"

namespace seedbed {
namespace {

// What the run's own kernel knew: the hash, when and how it ended.
class Ending final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    hash_.mix_in(event);
    ++events_;
    time_ = event.time;
    if (event.kind == EventKind::kOutside) outside_.push_back(event.node);
    if (event.kind != EventKind::kEnd) return;
    end_ = static_cast<RunEnd>(event.value);
    message_ = std::string(event.bytes);
  }
  void report(RunResult& result) const {
    result.trace_hash = hash_.value();
    result.events = events_;
    result.end = time_;
    result.run_end = end_;
    result.end_message = message_;
  }
  // The nodes that healing left out.
  const std::vector<NodeId>& outside() const { return outside_; }

 private:
  TraceHash hash_;
  uint64_t events_ = 0;
  Time time_{};
  RunEnd end_ = RunEnd::kRunning;
  std::string message_;
  std::vector<NodeId> outside_;
};

// The rule of Simulation::operations_needed(), applied to what the trace shows.
uint64_t operations_needed_in(const RecordedRun& recorded, const Setup& setup,
                              const std::vector<NodeId>& outside) {
  const auto& script = recorded.script;
  const bool shrunk = script && (script->kept_size() > 0 || script->absent_size() > 0);
  if (shrunk || setup.clients.empty()) return 0;
  const auto served = std::count_if(setup.clients.begin(), setup.clients.end(), [&](NodeId client) {
    return std::find(outside.begin(), outside.end(), client) == outside.end();
  });
  return minimum_ok(recorded.scenario) * static_cast<uint64_t>(served) / setup.clients.size();
}

void require_whole(const TraceReader& reader) {
  if (!reader.complete()) {
    throw ConfigError(fmt::format("{}; only a whole trace can be checked", reader.ending()));
  }
  if (reader.unknown_payloads() > 0) {
    throw ConfigError(
        fmt::format("{} of the trace's payloads have types that this program does not know; use a "
                    "program with the protocol {}",
                    reader.unknown_payloads(), reader.header().protocol()));
  }
}

}  // namespace

RecordedRun recorded_run(const TraceReader& reader, std::span<const ProtocolSpec> protocols) {
  const trace::Header& header = reader.header();
  RecordedRun recorded{
      .scenario = parse_scenario(header.scenario(), header.scenario_name(),
                                 fmt::format("scenario {} in the trace", header.scenario_name()),
                                 protocols),
      .seed = header.seed(),
      .revision = header.revision()};
  take_recorded_options(recorded.scenario);
  fill_absent_limits(recorded.scenario);
  for (const std::string& mutant : header.mutants()) set_mutant(recorded.scenario, mutant);
  for (const trace::Note& note : header.notes()) {
    if (note.name() == kClientsOnlyNote) keep_client_checks(recorded.scenario);
    if (note.name() == kScriptNote && !recorded.script.emplace().ParseFromString(note.text())) {
      throw ConfigError("the script in the trace is damaged");
    }
  }
  return recorded;
}

RunResult recheck(TraceReader& reader, const RecordedRun& recorded) {
  if (!reader.header().payloads()) {
    throw ConfigError("the trace was recorded without payloads, so nothing in it can be checked");
  }
  const Scenario& scenario = recorded.scenario;
  const Setup setup = make_setup(scenario, recorded.script ? &*recorded.script : nullptr);
  Tallies tallies(setup);
  Ending ending;
  std::vector<EventSink*> sinks{&ending, &tallies};
  const auto checkers = make_checkers(scenario, setup);
  for (const auto& checker : checkers) sinks.push_back(checker.get());
  Leadership* const leadership = leadership_of(scenario, setup);
  if (leadership != nullptr) sinks.push_back(leadership);
  std::optional<WorkProgress> progress;
  if (ends_by_progress(scenario)) {
    progress.emplace(&scenario, &setup);
    for (EventSink* sink : progress->sinks()) sinks.push_back(sink);
    sinks.push_back(&progress->sampler());
  }
  std::unique_ptr<EventSink> coverage;
  if (scenario.protocol->make_coverage) {
    coverage = scenario.protocol->make_coverage(
        setup, [&](std::string_view probe) { tallies.reached(probe); });
    sinks.push_back(coverage.get());
  }
  replay(reader, sinks);
  require_whole(reader);

  RunResult result;
  result.scenario = scenario.name;
  result.mutant = scenario.mutant;
  result.seed = recorded.seed;
  result.drawn.assign(scenario.data.drawn().begin(), scenario.data.drawn().end());
  ending.report(result);
  result.operations = tallies.operations();
  result.probes = tallies.probes(*scenario.protocol);
  for (const auto& checker : checkers) {
    checker->finish();
    add_results(result, *checker);
  }
  if (leadership != nullptr) result.leaders = leadership->history();
  result.broken_assumptions = tallies.broken_assumptions();
  excuse(result, *scenario.protocol);
  count_weaknesses(result, *scenario.protocol);
  if (has_own_workload(scenario.data)) {
    decide_by_checks(result);
  } else {
    decide(result, operations_needed_in(recorded, setup, ending.outside()));
  }
  if (progress) progress->name_the_bound(result);
  excuse_by_timing(result, scenario, setup);
  withdraw_after_shortage(result, Shortage::kNone);
  if (!recorded.script) warn_of_gaps(result, scenario.data);
  return result;
}

}  // namespace seedbed
