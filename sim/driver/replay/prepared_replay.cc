#include "sim/driver/replay/prepared_replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/bundles.h"
#include "sim/driver/flaky/suite/rebuild.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/load/named_secrets.h"
#include "sim/driver/load/program_files.h"
#include "sim/driver/replay/present_scenario.h"
#include "sim/explore/concealed_trace.h"
#include "sim/explore/reproducer/replay/program_paths.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// A bundle's scenario has the texts of its templates, which would hide an edit of them.
void use_present_templates(const run::Scenario& present, run::Scenario& packed) {
  for (run::Role& role : *packed.mutable_role()) {
    for (const run::Role& now : present.role()) {
      if (now.name() == role.name()) *role.mutable_file() = now.file();
    }
  }
}

void turn_to_present_code(PreparedReplay& ready, const std::string& path,
                          const TestPresentCode& purpose, const DriverContext& context) {
  Reproducer& reproducer = ready.reproducer;
  const bool was_packed = !std::exchange(reproducer.bundle, "").empty();
  if (was_packed) move_into_checkout(reproducer, path);
  const Rebuilt rebuilt = rebuild_test(reproducer, context);
  if (rebuilt == Rebuilt::kOtherBinary)
    ready.known_changes.emplace_back("the test's binary has changed");
  const bool is_built = rebuilt == Rebuilt::kSameBinary || rebuilt == Rebuilt::kOtherBinary;
  ready.has_other_programs = was_packed || is_built;

  std::optional<LoadedScenario> present;
  if (rebuilt == Rebuilt::kNothing)
    present = purpose.scenario ? purpose.scenario : present_scenario(reproducer, context);
  if (!present) {
    ready.remark = was_packed && reproducer.origin.hash == 0
                       ? "the bundle names no scenario file, so the present programs ran in the "
                         "recorded scenario"
                       : remark_on_scenario(reproducer, context);
    require_servers(reproducer.scenario);
    ready.present = reproducer.scenario;
    return;
  }
  if (const auto names = replace_env_file(reproducer.scenario, *present); !names.empty())
    ready.remark = "an env file is absent, so these variables have their recorded values: " +
                   join_with(names, ", ");
  ready.present = std::move(present->scenario);
  if (was_packed) use_present_templates(ready.present.data, reproducer.scenario.data);
}

// A suite's test keeps its old binary if that is still there, and is still right or is wanted.
void choose_binary(PreparedReplay& ready, bool wants_present_code, const DriverContext& context) {
  if (ready.reproducer.origin.build == nullptr) return;
  const bool is_lost = has_lost_binary(ready.reproducer);
  const std::string is_old = "the test ran as it was last built, and not with later edits";
  if (!is_lost && !wants_present_code) {
    ready.remark = is_old + "; `exec --replay` and `regress` build it again";
    return;
  }
  try {
    Reproducer rebuilt = ready.reproducer;
    const bool has_changed = rebuild_test(rebuilt, context) == Rebuilt::kOtherBinary;
    if (has_changed) ready.known_changes.emplace_back("the test's binary has changed");
    const bool has_other_files =
        built_files_of(rebuilt.scenario) != built_files_of(ready.reproducer.scenario);
    if (is_lost || has_changed || has_other_files) ready.reproducer = std::move(rebuilt);
  } catch (const ConfigError& error) {
    if (is_lost) throw;
    ready.remark = is_old + ", because " + error.what();
  }
}

// Learns the private values from where the recording had them, and reads the reproducer again. A
// suite's command is asked only if it has to run in any case. `repeat` may be null.
Reproducer with_private_values(const StoredReproducer& stored, const RepeatRecordedRun* repeat,
                               const DriverContext& context) {
  Reproducer reproducer = stored.reproducer;
  // Loading a Compose file teaches this process the values of its env files.
  remark_on_scenario(reproducer, context);
  const std::set<std::string> missing = missing_secrets(to_text(reproducer.scenario));
  if (repeat != nullptr && reproducer.origin.build != nullptr && reproducer.bundle.empty() &&
      !missing.empty()) {
    if (!repeat->rebuilds && !has_lost_binary(reproducer)) {
      throw ConfigError(fmt::format(
          "the run needs the real value of {}, which no reproducer holds: set that variable, or "
          "use `exec --replay`, which gets it from the suite's command",
          join_with(missing, ", ")));
    }
    rebuild_test(reproducer, context);
  }
  reproducer = parse_stored(stored.path, stored.text, context.protocols).reproducer;
  try {
    validate(reproducer.scenario, stored.path);
  } catch (const ConfigError&) {
    require_secrets(reproducer.scenario);  // it names the better cause
    throw;
  }
  return reproducer;
}

}  // namespace

PreparedReplay prepare_replay(const StoredReproducer& stored, const ReplayPurpose& purpose,
                              const DriverContext& context) {
  PreparedReplay ready{.reproducer = stored.reproducer, .present = stored.reproducer.scenario};
  Reproducer& reproducer = ready.reproducer;
  CHECK(reproducer.scenario.inputs == nullptr);
  const auto* const repeat = std::get_if<RepeatRecordedRun>(&purpose);
  if (repeat != nullptr && !repeat->overlays.empty() && reproducer.bundle.empty())
    throw ConfigError("--overlay is for a bundle: see `pack --help`");
  if (!subject_of(reproducer.scenario).is_users_code) return ready;

  if (!referenced_secrets(stored.text).empty()) {
    reproducer = with_private_values(stored, repeat, context);
    ready.present = reproducer.scenario;
  }

  if (repeat == nullptr) {
    turn_to_present_code(ready, stored.path, std::get<TestPresentCode>(purpose), context);
  } else if (reproducer.bundle.empty()) {
    choose_binary(ready, repeat->rebuilds, context);
  } else {
    use_bundle(reproducer.bundle, repeat->overlays, reproducer.scenario);
  }
  if (repeat != nullptr) ready.present = reproducer.scenario;
  note_real_files(reproducer.scenario, context);
  ready.restored = give_recorded_variables(reproducer.manifest, ready.present);
  reproducer.scenario.inputs = ready.present.inputs;
  return ready;
}

RecordedRun prepare_replay(TraceReader& reader, std::span<const ProtocolSpec> protocols) {
  const std::string header = original_header(reader);
  RecordedRun recorded = recorded_run(TraceReader(header, reader.name()), protocols);
  for (TraceEvent event; reader.next(&event);) {
  }
  if (reader.complete()) give_recorded_variables(reader.footer()->manifest(), recorded.scenario);
  return recorded;
}

}  // namespace seedbed
