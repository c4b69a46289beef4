// seedbed pack: the report on a new bundle.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/join.h"
#include "sim/driver/bundle/packing.h"
#include "sim/report/text.h"
#include "tools/cli/bundle/verb.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"

namespace seedbed {
namespace {

void print_pack_report(const PackReport& report, const PackArguments& arguments,
                       const Context& context) {
  const uintmax_t bytes = std::filesystem::file_size(report.path);
  const std::vector<std::string>& secrets = report.held_secrets;
  std::vector<std::string> names;
  for (const auto& [name, value] : report.variables.values) names.push_back(name);
  if (arguments.json) {
    return fmt::print("{}", dump(Json{{"bundle", report.path},
                                      {"bytes", bytes},
                                      {"files", report.files},
                                      {"outside_files", report.screened.outside},
                                      {"left_out_files", report.screened.left_out},
                                      {"variables", names},
                                      {"made_up_secrets", report.variables.made_up},
                                      {"held_secrets", secrets},
                                      {"needed_variables", report.needed_variables},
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
  std::erase_if(names, [&](const auto& name) { return report.variables.made_up.contains(name); });
  page.item("variables",
            fmt::format("it has the values of {}{}{}",
                        names.empty() ? "no variable" : plain(join_with(names, ", ")),
                        report.variables.made_up.empty() ? "" : "; these secrets are made up: ",
                        join_with(report.variables.made_up, ", ")));
  if (!report.needed_variables.empty())
    page.item("needs",
              "the scenario only names these variables, so a replay takes them from its shell: " +
                  plain(join_with(report.needed_variables, ", ")));
  if (!report.screened.outside.empty())
    page.item("outside", "it has these files from outside the project: " +
                             plain(join_with(report.screened.outside, ", ")));
  if (!report.screened.left_out.empty())
    page.item("left out", "other users may not read these files, so only --allow packs them: " +
                              plain(join_with(report.screened.left_out, ", ")));
  if (!secrets.empty())
    page.item("SECRETS", "it holds the real secrets that you have allowed: " +
                             plain(join_with(secrets, ", ")));
  page.blank();
  page.verbatim("next:", fmt::format("{} replay {}", context.called, shell_word(report.path)));
  fmt::print("{}", page.take());
}

}  // namespace

int pack_reproducer(const PackArguments& arguments, const Context& context) {
  const StoredReproducer stored =
      read_stored(find_reproducer(arguments.reproducer, context), context.protocols);
  const InterruptReport interrupt(fmt::format("{}: interrupted\n", context.program.name));
  const std::string path = arguments.out.value_or(
      std::filesystem::path(arguments.reproducer).replace_extension(".bundle"));
  const PackReport report =
      pack_bundle(stored, path, {.included = arguments.included, .allowed = arguments.allowed},
                  context.driver());
  print_pack_report(report, arguments, context);
  return report.is_same_failure ? kExitExpected : kExitInconclusive;
}

}  // namespace seedbed
