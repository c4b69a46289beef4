#include "sim/driver/replay/renewal.h"

#include <fmt/format.h>
#include <google/protobuf/util/message_differencer.h>

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/load/files_read.h"
#include "sim/explore/reproducer/replay/nearby_schedules.h"
#include "sim/os/image/bundle_mark.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/exec_scenario.h"

namespace seedbed {
namespace {

void add_dropped_lines(const std::vector<std::string>& lines, Renewal& renewal) {
  for (const std::string& line : lines) renewal.changes.push_back("dropped: " + line);
}

void add_changed_fields(const Scenario& recorded, const Scenario& present, Renewal& renewal) {
  constexpr size_t kShownFields = 6;
  std::string report;
  {
    google::protobuf::util::MessageDifferencer differencer;
    differencer.IgnoreField(run::Scenario::descriptor()->FindFieldByName("options"));
    differencer.set_report_ignores(false);
    differencer.ReportDifferencesToString(&report);
    differencer.Compare(recorded.data, present.data);
    if (recorded.protocol == present.protocol)
      differencer.Compare(*recorded.options, *present.options);
  }
  std::vector<std::string> lines = split_terminated(report, '\n');
  const size_t count = lines.size();
  lines.resize(std::min(count, kShownFields));
  if (count > kShownFields) lines.push_back(fmt::format("and {} more", count - kShownFields));
  renewal.changes.emplace_back("took the present scenario");
  for (const std::string& line : lines) renewal.changes.push_back("  " + line);
}

// The script of a protocol in C++ must fit exactly, so it keeps only what has happened.
Reproducer with_matching_script(Runner& runner, Reproducer reproducer, std::string_view revision,
                                Renewal& renewal) {
  const RunResult run = replay(runner, reproducer, {.log_choices = true});
  add_dropped_lines(run.stale, renewal);
  reproducer.script = runner.script();
  if (!reproducer.scenario.mutant.empty()) note_result(reproducer, run, revision);
  return reproducer;
}

// A line that matches nothing does no harm to a program, and matches again if its bug returns. The
// manifest stays too: it has the variables, and the source lines of the stalls.
Reproducer with_present_scenario(const PreparedReplay& ready, Renewal& renewal) {
  Reproducer renewed = ready.reproducer;
  const bool is_changed = !is_recorded_from(renewed, ready.present);
  if (has_trial(renewed.scenario)) {
    for (std::string& change : renew_trial(renewed.scenario, resolve(ready.present, renewed.seed)))
      renewal.changes.push_back(std::move(change));
    renewed.script.Clear();
  } else {
    const NearbySchedules schedules(renewed, ready.present, is_changed);
    add_dropped_lines(schedules.dropped_lines(), renewal);
    if (is_changed) add_changed_fields(renewed.scenario, schedules.recorded().scenario, renewal);
    renewed.scenario = schedules.recorded().scenario;
    renewed.script = schedules.recorded().script;
  }
  if (is_changed || renewed.origin.hash != 0) note_origin(renewed.origin, ready.present);
  return renewed;
}

}  // namespace

Renewal renew(Cycle& cycle, const StoredReproducer& stored, const KeptOptions& options) {
  const DriverContext& context = cycle.context();
  if (container::is_bundle(stored.path))
    throw ConfigError(stored.path + ": a bundle cannot be renewed; keep its reproducer instead");
  Renewal renewal;
  Reproducer renewed = stored.reproducer;
  if (!subject_of(renewed.scenario).is_users_code || !renewed.scenario.mutant.empty()) {
    renewed = with_matching_script(cycle.runner(), renewed, context.revision, renewal);
  } else if (!is_of_exec(renewed.scenario)) {  // a command has no file of its scenario
    renewed = with_present_scenario(prepare_replay(stored, options.code, context), renewal);
  }
  if (renewed.scenario.mutant.empty()) {
    renewed.revision = context.revision;
    renewed.trace_hash = 0;  // no run is the recorded one any more
    renewed.passes_without.clear();
    renewed.is_renewed = true;
  }
  const std::string text = to_text(renewed, stored.path);
  renewal.kept = cycle.replay(parse_stored(stored.path, text, context.protocols), options);
  if (!renewal.kept.result.ok) return renewal;
  forget_input(stored.path);
  write_reproducer(stored.path, renewed);
  return renewal;
}

}  // namespace seedbed
