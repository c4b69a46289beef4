#include "sim/explore/reproducer/replay/variables.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/process/host/closed_environment.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

constexpr std::string_view kProjectInValue = "@project@";

// A replay gets exactly the recorded ones of these.
constexpr std::string_view kSettingsOfRuntimes =
    " CI TZ LANG LANGUAGE NO_COLOR FORCE_COLOR PYTHONHASHSEED PYTHONUNBUFFERED PYTHONOPTIMIZE"
    " PYTHONDONTWRITEBYTECODE PYTHONUTF8 PYTHONIOENCODING PYTHONDEVMODE PYTHONMALLOC GOMAXPROCS"
    " GOGC GODEBUG GOMEMLIMIT GOTRACEBACK GORACE RUST_BACKTRACE RUST_LOG RUST_MIN_STACK"
    " RUST_TEST_THREADS TOKIO_WORKER_THREADS RAYON_NUM_THREADS NODE_ENV UV_THREADPOOL_SIZE"
    " MALLOC_ARENA_MAX OMP_NUM_THREADS OPENBLAS_NUM_THREADS ";
// These it gets only if the user has none.
constexpr std::string_view kPathsOfTools =
    " PYTHONPATH CLASSPATH NODE_PATH LD_LIBRARY_PATH CARGO_MANIFEST_DIR CARGO_MANIFEST_PATH OUT_DIR"
    " CARGO_PKG_NAME CARGO_PKG_VERSION CARGO_CRATE_NAME ";

bool is_setting_of_runtime(const std::string& name) {
  return name.starts_with("LC_") || kSettingsOfRuntimes.find(" " + name + " ") != std::string::npos;
}

bool has_absolute_path(const std::string& value) {
  return std::ranges::any_of(split_words(value, ": =,"),
                             [](const std::string& word) { return word.starts_with('/'); });
}

// The user's PATH decides which folders a closed environment adds to its own.
std::string closed_search_paths(const Scenario& scenario) {
  std::set<std::string> paths;
  for (const NamedCommand& named : commands_of(scenario.data))
    paths.insert(closed_search_path({named.command.line, named.command.directory}));
  return join_with(paths, ":");
}

Variables inherited_by(const Scenario& scenario) {
  Variables variables = host_view().variables();
  const bool is_closed = has_closed_environment(scenario);
  const std::vector<std::string> passed = supervision_texts(scenario, "pass_env");
  std::erase_if(variables, [&](const auto& variable) {
    const std::string& name = variable.first;
    return name.find_first_of(" #\n") != std::string::npos ||
           (is_closed ? std::ranges::count(passed, name) == 0
                      : describes_session(name) || name == "PWD");
  });
  if (is_closed) variables.try_emplace("PATH", closed_search_paths(scenario));
  return variables;
}

}  // namespace

bool is_harmless_variable(const std::string& name) {
  return is_setting_of_runtime(name) || kPathsOfTools.find(" " + name + " ") != std::string::npos;
}

void add_variables(const Scenario& scenario, const std::string& project,
                   trace::Manifest& manifest) {
  constexpr size_t kMaxValueBytes = 300;
  constexpr size_t kLineBytes = 80;
  std::string* line = nullptr;
  for (const auto& [name, real] : inherited_by(scenario)) {
    const std::string value = with_folder_replaced(real, project, kProjectInValue);
    const bool is_secret = !secret_parts(name, real).empty() || !secrets_in(real).empty();
    if (!is_secret && is_harmless_variable(name) && !has_absolute_path(value) &&
        value.size() <= kMaxValueBytes) {
      manifest.add_value(name + "=" + value);
      continue;
    }
    if (line == nullptr || line->size() + name.size() > kLineBytes) line = manifest.add_variables();
    *line += (line->empty() ? "" : " ") + name;
    if (!is_secret) *line += fmt::format("#{:03x}", hash_bytes(value, hash_bytes(name)) >> 52);
  }
}

std::map<std::string, std::string> variables_in(const trace::Manifest& manifest) {
  std::map<std::string, std::string> variables;
  const auto add = [&](const std::string& text, char separator) {
    const size_t end = std::min(text.find(separator), text.size());
    variables[text.substr(0, end)] = text.substr(end);
  };
  for (const std::string& text : manifest.value()) add(text, '=');
  for (const std::string& line : manifest.variables()) {
    for (const std::string& text : split_words(line, " ")) add(text, '#');
  }
  return variables;
}

std::vector<std::string> give_recorded_variables(const trace::Manifest& manifest,
                                                 Scenario& scenario) {
  const ProgramScope scope(scenario.inputs);
  const HostView& host = host_view();
  if (manifest.kernel().empty() || host.is_packed()) return {};
  const std::map<std::string, std::string> recorded = variables_in(manifest);
  const std::string project = project_of(scenario);
  Variables variables = host.variables();
  std::vector<std::string> changed;
  for (const auto& [name, value] : inherited_by(scenario)) {
    if (!is_setting_of_runtime(name) || recorded.contains(name)) continue;
    variables.erase(name);
    changed.push_back(name);
  }
  for (const auto& [name, text] : recorded) {
    if (!text.starts_with('=') || !is_harmless_variable(name)) continue;
    const std::string value = with_folder_replaced(text.substr(1), kProjectInValue, project);
    const auto own = variables.find(name);
    if (own != variables.end() && (own->second == value || !is_setting_of_runtime(name))) continue;
    variables[name] = value;
    changed.push_back(name);
  }
  if (changed.empty()) return changed;
  const auto restored = std::make_shared<HostView>(host);
  restored->given_variables = std::move(variables);
  use_host(restored, own_inputs(scenario));
  std::ranges::sort(changed);
  return changed;
}

}  // namespace seedbed
