#include "sim/explore/explain/failing_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/check.h"
#include "sim/explore/record.h"
#include "sim/explore/worker_process.h"
#include "sim/os/process/real_deadline.h"
#include "sim/run/branch/steering.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"
#include "sim/trace/describe.h"
#include "sim/workload/sites.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

constexpr std::string_view kThreadSwitchSite = "thread.switch";

struct EventPoint {
  EventIndex event = kNoEvent;
  Time time{};
};

// Records the times of all events, and the events by which lines of a script can be dated.
class Chronicle final : public EventSink {
 public:
  explicit Chronicle(const Scenario& scenario) : names_(node_names(scenario)) {}

  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    times_.push_back(event.time);
    origin_ = origin_in(event).value_or(origin_);
    const EventPoint now{event.index, event.time};
    const std::string& node = names_[number(event.node)];
    switch (event.kind) {
      case EventKind::kSend:
        sends_[fmt::format("{}->{} {}", node, names_[number(event.peer)], event.name)].push_back(
            now);
        break;
      case EventKind::kDiskSubmit: disk_operations_[{node + " disk", event.id}] = now; break;
      case EventKind::kCrash: crashes_[node + " disk"].push_back(now); break;
      case EventKind::kFault: visits_[std::string(event.bytes)].push_back(now); break;
      case EventKind::kFaultBegin: begins_[event.id] = now; break;
      case EventKind::kFaultEnd: ends_[event.id] = event.time; break;
      case EventKind::kOutside: outsiders_[node] = now; break;
      case EventKind::kChoice:
        if (event.name == sites::kTurnEvent) {
          first_turn_ = std::min(first_turn_, event.time);
          turns_[node].push_back({event.id, event.time, event.value != 0});
        }
        if (event.name == kThreadSwitchSite) switches_[{std::string(event.bytes), event.id}] = now;
        break;
      default: break;
    }
  }

  const std::vector<Time>& times() const { return times_; }
  Time first_turn() const { return first_turn_; }
  Duration origin() const { return origin_; }

  // Each client's turns without the normal ones that begin after `end`; empty if none does.
  std::vector<run::KeptOperations> turns_until(Time end) const {
    std::vector<run::KeptOperations> clients;
    bool skips_any = false;
    for (const auto& [client, turns] : turns_) {
      run::KeptOperations& kept = clients.emplace_back();
      kept.set_client(client);
      for (const BegunTurn& turn : turns) {
        const bool stays = turn.is_final || turn.time <= end;
        if (stays) kept.add_number(turn.number);
        skips_any |= !stays;
      }
    }
    if (!skips_any) clients.clear();
    return clients;
  }

  ScriptFault date(const run::PlannedFault& line) {
    const EventPoint begin = begins_[line.id()];
    ScriptFault fault{
        .line = in_words(line),
        .source = fmt::format("fault {{ {} }}", message_text(line, std::string::npos)),
        .kind = line.fault(),
        .lasts = true,
        .event = begin.event,
        .begin = begin.time};
    if (ends_.contains(line.id())) fault.end = ends_[line.id()];
    return fault;
  }

  // Call it for the choices in the order in which they were made.
  ScriptFault date(const run::ChosenFault& line) {
    const EventPoint moment = moment_of(line);
    if (moment.event != kNoEvent) last_choice_ = moment.time;
    const bool hits_message = sends_.contains(line.scope());
    return {.line = in_words(line),
            .source = fmt::format("choice {{ {} }}", message_text(line, std::string::npos)),
            .kind = line.site(),
            .subject = hits_message ? line.scope().substr(line.scope().find(' ') + 1) : "",
            .event = moment.event,
            .begin = last_choice_};
  }

 private:
  struct BegunTurn {
    uint64_t number;
    Time time;
    bool is_final;
  };

  static EventPoint nth(const std::vector<EventPoint>& moments, uint64_t n) {
    return n >= 1 && n <= moments.size() ? moments[n - 1] : EventPoint();
  }

  EventPoint moment_of(const run::ChosenFault& line) {
    if (sends_.contains(line.scope())) return nth(sends_[line.scope()], line.ordinal());
    if (visits_.contains(line.site())) return nth(visits_[line.site()], ++dated_[line.site()]);
    if (line.site() == kThreadSwitchSite) return switches_[{line.scope(), line.ordinal()}];
    if (line.site() == "liveness.outside") return outsiders_[line.scope()];
    const EventPoint submitted = disk_operations_[{line.scope(), line.ordinal()}];
    const bool at_crash =
        line.site() == sites::kUnsyncedWrite.name() || line.site() == sites::kUnsyncedName.name();
    if (!at_crash || submitted.event == kNoEvent) return submitted;
    for (const EventPoint& crash : crashes_[line.scope()]) {
      if (crash.event > submitted.event && crash.time >= last_choice_) return crash;
    }
    return {};
  }

  std::vector<std::string> names_;
  std::vector<Time> times_;
  Duration origin_{};
  std::map<std::string, std::vector<EventPoint>> sends_;                    // by scope
  std::map<std::pair<std::string, uint64_t>, EventPoint> disk_operations_;  // by scope and ordinal
  std::map<std::string, std::vector<EventPoint>> crashes_;  // by the scope of the disk
  std::map<std::string, std::vector<EventPoint>> visits_;   // by site
  std::map<std::string, uint64_t> dated_;                   // visits, by site
  std::map<std::string, EventPoint> outsiders_;
  std::map<uint64_t, EventPoint> begins_;
  std::map<uint64_t, Time> ends_;
  std::map<std::pair<std::string, uint64_t>, EventPoint> switches_;  // by scope and ordinal
  std::map<std::string, std::vector<BegunTurn>> turns_;              // by client
  Time first_turn_ = kNever;
  Time last_choice_ = kStart;
};

bool has_met_deadline(const FailingRun& run) {
  const RealDeadline* const deadline = inputs_of(run.reproducer.scenario).deadline;
  return deadline != nullptr && deadline->has_struck();
}

// Some checks judge only a whole run, and some find fault with any run that is cut off.
void find_horizon(Runner& runner, const Chronicle& chronicle, FailingRun& run) {
  constexpr Duration kMinMargin = 400ms;
  const Duration elapsed = run.failure_time - kStart;
  const Time horizon = run.failure_time + std::max(kMinMargin, elapsed / 4);
  if (horizon >= run.result.end) return;
  const auto shows_by = [&](Time time) {
    const Enough enough{.check = run.reproducer.check, .time = time};
    return shows(replay(runner, run.reproducer, {.enough = enough}), run.reproducer);
  };
  const bool may_be_cut =
      run.result.verdict != Verdict::kLiveness && run.reproducer.scenario.data.checker().empty();
  const auto fits = [&] { return shows_by(horizon) && !shows_by(kStart + elapsed / 2); };
  const auto answer = [&](const MessageSocket& parent) {
    parent.send(fits() && !has_met_deadline(run) ? "fits" : "");
  };
  RealDeadline* const deadline = inputs_of(run.reproducer.scenario).deadline;
  const auto is_late = [&] { return deadline != nullptr && deadline->strike(); };
  if (may_be_cut && (run.is_slow() ? !last_message_of(answer, is_late).empty() : fits())) {
    run.horizon = horizon;
    return;
  }
  run.failure_time = run.result.end;
  const Reproducer& reproducer = run.reproducer;
  if (reproducer.scenario.data.checker().empty() || reproducer.script.kept_size() > 0) return;
  run.early_turns = chronicle.turns_until(horizon);
  run.early_turns_end = horizon;
}

}  // namespace

bool has_failure(const RunResult& result) {
  return result.verdict != Verdict::kPass && result.verdict != Verdict::kInconclusive;
}

Time time_of_failure(const RunResult& result) {
  std::optional<Time> last;
  for (const CheckResult& check : result.checks) {
    if (check.name != result.reason_check || result.verdict == Verdict::kLiveness) continue;
    for (const Fact& fact : check.facts) last = std::max(last.value_or(kStart), fact.time);
  }
  return last.value_or(result.end);
}

FailingRun examine(Runner& runner, const Reproducer& reproducer, std::string_view revision) {
  FailingRun run{.reproducer = reproducer};
  Chronicle chronicle(reproducer.scenario);
  const RunOptions options{
      .watchers = {&chronicle}, .script = &reproducer.script, .log_choices = true};
  const auto write = [&](std::string_view bytes) { run.trace += bytes; };
  run.result = run.is_slow() ? record_run(runner, reproducer.scenario, reproducer.seed,
                                          {.revision = std::string(revision)}, write, options)
                             : replay(runner, reproducer, options);
  run.is_cut_off = has_met_deadline(run);
  if (run.is_cut_off) return run;
  run.reproducer.script = runner.script();
  note_result(run.reproducer, run.result, revision);
  if (!has_failure(run.result)) return run;

  const bool has_repeated =
      run.result.trace_hash == reproducer.trace_hash && !draws_faults(reproducer.script);
  const auto differs_again = [&] {
    const RunResult again = replay(runner, run.reproducer);
    return again.trace_hash != run.result.trace_hash && !has_met_deadline(run);
  };
  if (!has_repeated && differs_again()) {
    throw ConfigError(
        "two runs of it differ, so its failure cannot be explained: the code under test is not "
        "deterministic (run --twice shows where they part)");
  }
  for (const auto& line : run.reproducer.script.fault()) run.faults.push_back(chronicle.date(line));
  for (const auto& line : run.reproducer.script.choice()) {
    run.faults.push_back(chronicle.date(line));
  }
  const std::vector<Time>& times = chronicle.times();
  run.first_turn = chronicle.first_turn();
  run.origin = chronicle.origin();
  run.failure_time = time_of_failure(run.result);
  for (const CheckResult& check : run.result.checks) {
    // Events count from 1. A check that concludes at the last one only judges then.
    const uint64_t noticed = number(check.event);
    if (check.name == run.result.reason_check && noticed > 0 && noticed < times.size())
      run.failure_time = std::max(run.failure_time, times[noticed - 1]);
  }
  find_horizon(runner, chronicle, run);
  for (const Time time : times) {
    if (time > run.horizon) break;
    if (time <= run.failure_time && (run.instants.empty() || run.instants.back().time < time))
      run.instants.push_back({.time = time, .events_before = run.events_to_horizon});
    ++run.events_to_horizon;
  }
  return run;
}

}  // namespace seedbed
