#include "tools/cli/common/surroundings/surroundings.h"

#include <fmt/format.h>

#include "sim/child/host/host_view.h"
#include "sim/child/secrets/secrets.h"
#include "sim/core/join.h"
#include "sim/explore/replay/manifest.h"
#include "sim/image/bundle_mark.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/scenario_files.h"
#include "tools/cli/common/scenario_origin.h"
#include "tools/cli/common/surroundings/bundles.h"

namespace seedbed {

std::string read_run_file(const std::string& path) {
  if (!container::is_bundle(path)) return read_file(path);
  std::string name;
  for (const char c : std::filesystem::path(path).filename().string())
    name += fmt::format("\\{:03o}", static_cast<uint8_t>(c));
  return fmt::format("{}bundle: \"{}\"\n", enter_bundle(path), name);
}

void enter_surroundings(const Reproducer& reproducer, const Context& context) {
  if (reproducer.bundle.empty()) {
    replace_host_view(nullptr);
  } else {
    enter_bundle(reproducer.bundle);
  }
  if (!subject_of(reproducer.scenario).is_users_code) return;
  const std::string text = to_text(reproducer.scenario);
  // Loading a Compose file teaches this process the secrets of its env files.
  if (!missing_secrets(text).empty()) remark_on_scenario(reproducer, context);
  treat_as_public(text);
}

void require_secrets(const Scenario& scenario) {
  if (!subject_of(scenario).is_users_code) return;
  const std::set<std::string> missing = missing_secrets(to_text(scenario));
  if (missing.empty()) return;
  throw ConfigError(fmt::format(
      "the run needs the real value of {}, which no reproducer holds: set that variable",
      join_with(missing, ", ")));
}

void warn_of_secrets_in_trace(const Scenario& scenario, const std::string& path,
                              const Context& context) {
  if (!subject_of(scenario).is_users_code) return;
  std::set<std::string> names = names_of_secrets();
  const std::string text = to_text(scenario);
  const std::vector<std::string> passed = supervision_texts(scenario, "pass_env");
  const std::vector<std::string> made_up = supervision_texts(scenario, "made_up_secret");
  const Variables inherited = host_view().variables();
  std::erase_if(names, [&](const std::string& name) {
    if (text.find(reference_to_secret(name)) != std::string::npos) return false;
    const auto is_own = [&](const std::string& one) { return one.starts_with(name + "="); };
    const auto given = inherited.find(name);
    return given == inherited.end() || secrets_in(given->second).empty() ||
           (has_closed_environment(scenario) ? std::ranges::count(passed, name) == 0
                                             : std::ranges::any_of(made_up, is_own));
  });
  if (names.empty()) return;
  fmt::print(stderr,
             "{}: warning: {} may hold the secret{} {}, which the programs were given; a trace is "
             "not masked\n",
             context.program.name, path, names.size() > 1 ? "s" : "", join_with(names, ", "));
}

}  // namespace seedbed
