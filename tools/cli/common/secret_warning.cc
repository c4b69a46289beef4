#include "tools/cli/common/secret_warning.h"

#include <fmt/format.h>

#include "sim/child/host/host_view.h"
#include "sim/child/secrets/secrets.h"
#include "sim/core/join.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

void warn_of_secrets_in_trace(const Scenario& scenario, const std::string& path,
                              const Context& context) {
  if (!subject_of(scenario).is_users_code) return;
  std::set<std::string> names = names_of_secrets();
  const std::string text = to_text(scenario);
  const std::vector<std::string> passed = supervision_texts(scenario, "pass_env");
  const std::vector<std::string> made_up = supervision_texts(scenario, "made_up_secret");
  const ProgramScope scope(scenario.inputs);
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
