// seedbed pack: replays a reproducer while it notes what the run uses, writes the bundle, and
// replays that.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/join.h"
#include "sim/explore/replay/byte_comparison.h"
#include "sim/explore/replay/manifest.h"
#include "sim/explore/replay/program_paths.h"
#include "sim/explore/replay/program_regression.h"
#include "sim/explore/replay/variables.h"
#include "sim/guest/guest.h"
#include "sim/image/bundle.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/supervision.pb.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/roles/role_files.h"
#include "tools/cli/bundle/screening.h"
#include "tools/cli/bundle/verb.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/named_programs.h"
#include "tools/cli/common/output_file.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/surroundings/bundles.h"

namespace seedbed {
namespace {

struct PackReport {
  std::string path;
  size_t files = 0;
  bool is_recorded_run = false;  // the run on this machine
  bool is_same_run = false;      // and that from the bundle
  bool is_same_failure = false;
  PackedVariables variables = {};
  ScreenedFiles screened = {};
};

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
  make_directories_absolute(data);
  reproducer.origin = {};
}

// Returns the result of the recorded schedule, which `reproducer` then describes.
RunResult run_and_note_uses(Reproducer& reproducer, const Context& context) {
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
  note_result(reproducer, result, context.program.revision);
  note_output(reproducer, result);
  return result;
}

container::Census census_of(const Scenario& scenario, const HostUses& uses,
                            const PackArguments& arguments) {
  container::PackedImages images;
  for (const programs::RolePlan& role : programs::plan_of(scenario).roles) {
    if (role.image)
      images[{role.image->name.name, role.image->name.directory}] = load_image(role.image->name);
  }
  std::vector<std::string> included;
  for (const std::string& path : arguments.included)
    included.push_back(std::filesystem::absolute(path));
  container::Census census = container::take_census(uses, included, std::move(images));
  census.ready_scenarios = host_view().ready_scenarios;
  return census;
}

void print_pack_report(const PackReport& report, const PackArguments& arguments,
                       const Context& context) {
  const uintmax_t bytes = std::filesystem::file_size(report.path);
  std::vector<std::string> secrets = report.screened.with_secrets;
  for (const std::string& name : report.variables.real_secrets)
    secrets.push_back("the variable " + name);
  if (arguments.json) {
    return fmt::print("{}", dump(Json{{"bundle", report.path},
                                      {"bytes", bytes},
                                      {"files", report.files},
                                      {"outside_files", report.screened.outside},
                                      {"made_up_secrets", report.variables.made_up},
                                      {"held_secrets", secrets},
                                      {"is_recorded_run", report.is_recorded_run},
                                      {"same_run", report.is_same_run},
                                      {"same_failure", report.is_same_failure}}));
  }
  Page page;
  page.line(fmt::format("Packed {} in {} ({:.1f} MB)", count_text(report.files, "file"),
                        plain(report.path), static_cast<double>(bytes) / 1e6));
  page.item("replay", report.is_same_run ? "the bundle gives the same run as this machine"
                      : report.is_same_failure
                          ? "the bundle gives another run with the same failure"
                          : "the bundle does NOT reproduce the failure");
  if (!report.is_recorded_run)
    page.item("note", "this machine gives another run than was recorded, with the same failure");
  page.item("variables",
            fmt::format("it has the values of {}{}{}",
                        count_text(report.variables.values.size(), "variable"),
                        report.variables.made_up.empty() ? "" : "; these secrets are made up: ",
                        join_with(report.variables.made_up, ", ")));
  if (!report.screened.outside.empty())
    page.item("outside", "it has these files from outside the project: " +
                             plain(join_with(report.screened.outside, ", ")));
  if (!secrets.empty())
    page.item("SECRETS", "it holds real secrets: " + plain(join_with(secrets, ", ")));
  page.blank();
  page.verbatim("next:", fmt::format("{} replay {}", context.called, shell_word(report.path)));
  fmt::print("{}", page.take());
}

}  // namespace

int pack_reproducer(const PackArguments& arguments, const Context& context) {
  Reproducer reproducer = read_reproducer(arguments.reproducer, context);
  if (const std::string obstacle = obstacle_to_packing(reproducer); !obstacle.empty())
    throw ConfigError(fmt::format("{} cannot be packed: {}", arguments.reproducer, obstacle));
  for (const std::string& path : arguments.included) {
    if (HostView().mode_of(path) == 0)
      throw ConfigError(fmt::format("--include {}: there is no such file", path));
  }
  PackReport report{.path = arguments.out.value_or(
                        std::filesystem::path(arguments.reproducer).replace_extension(".bundle"))};
  const InterruptReport interrupt(fmt::format("{}: interrupted\n", context.program.name));
  OutputFile file(report.path);
  require_servers(reproducer.scenario, arguments.reproducer);
  restore_variables(reproducer.manifest, reproducer.scenario);
  detach_from_checkout(reproducer);
  report.variables = variables_to_pack(reproducer.scenario, arguments);

  HostUses uses;
  HostView& host = host_view();
  host.given_variables = report.variables.values;
  host.uses = &uses;
  const uint64_t recorded_hash = reproducer.trace_hash;
  const RunResult result = run_and_note_uses(reproducer, context);
  host.uses = nullptr;
  if (!shows(result, reproducer)) {
    throw ConfigError(fmt::format(
        "{} does not end as recorded on this machine; `replay` says why{}", arguments.reproducer,
        report.variables.made_up.empty()
            ? ""
            : ". If it needs the real value of a secret, name that with --allow: " +
                  join_with(report.variables.made_up, ", ")));
  }
  report.is_recorded_run = result.trace_hash == recorded_hash;

  container::Census census = census_of(reproducer.scenario, uses, arguments);
  census.variables = report.variables.values;
  report.screened = screen_files(census, project_of(reproducer.scenario), arguments);
  report.files =
      census.read_in_images.size() +
      std::ranges::count_if(census.files, [](const auto& one) { return one.second.is_read; });
  container::write_bundle(to_text(reproducer), census,
                          [&](std::string_view bytes) { file.write(bytes); });
  file.commit();

  enter_bundle(report.path);
  Runner runner;
  const RunResult packed = replay(runner, reproducer);
  report.is_same_failure = shows(packed, reproducer);
  report.is_same_run = report.is_same_failure && packed.trace_hash == result.trace_hash;
  print_pack_report(report, arguments, context);
  return report.is_same_failure ? kExitExpected : kExitInconclusive;
}

}  // namespace seedbed
