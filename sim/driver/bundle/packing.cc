#include "sim/driver/bundle/packing.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "sim/core/join.h"
#include "sim/driver/files/bundles.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/replay/prepared_replay.h"
#include "sim/explore/reproducer.pb.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/program_paths.h"
#include "sim/explore/reproducer/replay/program_regression.h"
#include "sim/os/image/bundle.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/os/process/host/project.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/secrets/short_secrets.h"
#include "sim/os/supervisor/guest.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/supervision.pb.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/roles/role_files.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

// Why the supervisor cannot see or replace all that the run reads; empty if it can.
std::string obstacle_to_packing(const Reproducer& reproducer) {
  using maelstrom::wire::Supervision;
  const Scenario& scenario = reproducer.scenario;
  if (!subject_of(scenario).is_users_code)
    return "it runs no programs, so it replays anywhere as it is";
  if (!reproducer.bundle.empty()) return "its programs are in a bundle already";
  if (!guest::support().obstacle.empty())
    return fmt::format("the supervisor cannot run here ({})", guest::support().obstacle);
  const int level = option_value(scenario, {"supervision", "level"});
  if (level != Supervision::AUTO && level != Supervision::SUPERVISED)
    return "its programs run without the supervisor";
  if (option_value(scenario, {"supervision", "shared_path"}) > 0)
    return "its programs change files of this machine, in a shared path";
  for (const NamedCommand& named : commands_of(scenario.data)) {
    if (is_shared_object({named.command.line, named.command.directory}))
      return "its nodes are a shared object, which runs inside Seedbed";
  }
  return "";
}

// The reproducer then depends neither on the working directory, nor on a scenario's own files.
void detach_from_checkout(Reproducer& reproducer) {
  run::Scenario& data = reproducer.scenario.data;
  for (run::Role& role : *data.mutable_role()) {
    for (run::RoleFile& file : *role.mutable_file()) {
      file.set_text(text_of_file(data, role, file));
      file.clear_template_();
    }
  }
  make_paths_absolute(reproducer);
}

// Returns the result of the recorded schedule, which `reproducer` then describes.
RunResult run_and_note_uses(Reproducer& reproducer, const DriverContext& context) {
  require_servers(reproducer.scenario);
  Runner runner;
  // The shrinker and `explain` also make runs that pass, which may read other files.
  Reproducer calm = reproducer;
  calm.script.clear_fault();
  calm.script.clear_choice();
  if (!reproducer.script.fault().empty() || !reproducer.script.choice().empty())
    replay(runner, calm);
  RunResult result = replay(runner, reproducer);
  if (!shows(result, reproducer)) return result;
  note_result(reproducer, result, context.revision);
  note_output(reproducer, result);
  return result;
}

container::Census census_of(const Scenario& scenario, const HostUses& uses,
                            const PackChoices& choices) {
  container::PackedImages images;
  for (const programs::RolePlan& role : programs::plan_of(scenario).roles) {
    if (role.image)
      images[{role.image->name.name, role.image->name.directory}] = load_image(role.image->name);
  }
  std::vector<std::string> included;
  for (const std::string& path : choices.included)
    included.push_back(std::filesystem::absolute(path));
  container::Census census = container::take_census(uses, included, std::move(images));
  // A path that the bundle does not know counts as absent too.
  std::erase_if(census.files, [](const auto& file) {
    return file.second.status.st_mode == 0 && !secrets_in(file.first).empty();
  });
  census.ready_scenarios = host_view().ready_scenarios;
  return census;
}

// The names that the run's own files or its command mention are the likely ones.
std::string advice_on_variables(const PackedVariables& variables, const Scenario& scenario,
                                const HostUses& uses) {
  std::string own_text = to_text(scenario);
  const std::string project = project_of(scenario);
  for (const auto& [path, use] : uses) {
    if (std::error_code ignored; use >= HostUse::kContent && lies_in(path, project) &&
                                 std::filesystem::is_regular_file(path, ignored))
      own_text += file_bytes(path).value_or("");
  }
  std::vector<std::string> names;
  for (const std::set<std::string>* set : {&variables.made_up, &variables.left_out})
    names.insert(names.end(), set->begin(), set->end());
  const auto is_mentioned = [&](const std::string& name) { return has_word(own_text, name); };
  if (std::ranges::any_of(names, is_mentioned)) std::erase_if(names, std::not_fn(is_mentioned));
  if (names.empty()) return "";
  return ". If it needs the real value of a variable, name that with --allow: " +
         join_first(names, 10);
}

// The project, and the temporary folder with what a suite has built.
std::vector<std::string> own_folders_of(const Reproducer& reproducer) {
  std::vector<std::string> folders{project_of(reproducer.scenario)};
  if (const auto& build = reproducer.origin.build; build != nullptr && !build->folder().empty())
    folders.push_back(HostView().canonical(build->folder()).value_or(""));
  return folders;
}

}  // namespace

PackReport pack_bundle(const StoredReproducer& stored, const std::string& path,
                       const PackChoices& choices, const DriverContext& context) {
  Reproducer reproducer = prepare_replay(stored, {}, context).reproducer;
  if (const std::string obstacle = obstacle_to_packing(reproducer); !obstacle.empty())
    throw ConfigError(fmt::format("{} cannot be packed: {}", stored.path, obstacle));
  for (const std::string& included : choices.included) {
    if (HostView().mode_of(included) == 0)
      throw ConfigError(fmt::format("--include {}: there is no such file", included));
  }
  PackReport report{.path = path};
  OutputFile file(report.path, OutputKind::kBundle, OutputFile::Content::kVerbatim);
  require_servers(reproducer.scenario, stored.path);
  detach_from_checkout(reproducer);
  report.variables = variables_to_pack(reproducer.scenario, choices);

  HostUses uses;
  const auto watched = std::make_shared<HostView>(view_of_machine());
  watched->given_variables = report.variables.values;
  watched->uses = &uses;
  use_host(watched, own_inputs(reproducer.scenario));
  const uint64_t recorded_hash = reproducer.trace_hash;
  const RunResult result = run_and_note_uses(reproducer, context);
  reproducer.scenario.inputs.reset();
  if (!shows(result, reproducer)) {
    throw ConfigError(
        fmt::format("{} does not end as recorded on this machine; `replay` says why{}", stored.path,
                    advice_on_variables(report.variables, reproducer.scenario, uses)));
  }
  report.is_recorded_run = result.trace_hash == recorded_hash;

  container::Census census = census_of(reproducer.scenario, uses, choices);
  census.variables = report.variables.values;
  report.screened = screen_files(census, own_folders_of(reproducer), choices);
  report.files =
      census.read_in_images.size() +
      std::ranges::count_if(census.files, [](const auto& one) { return one.second.is_read; });
  report.needed_variables = referenced_secrets(concealed_fields(to_text(reproducer.scenario)));
  const std::string text = to_text(reproducer);
  report.held_secrets = screen_secrets(text, census, report.variables, choices);
  container::write_bundle(text, census, [&](std::string_view bytes) { file.write(bytes); });
  file.commit();

  use_bundle(path, {}, reproducer.scenario);
  Runner runner;
  const RunResult packed = replay(runner, reproducer);
  report.is_same_failure = shows(packed, reproducer);
  report.is_same_run = report.is_same_failure && packed.trace_hash == result.trace_hash;
  return report;
}

}  // namespace seedbed
