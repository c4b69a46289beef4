#include "sim/driver/load/named_secrets.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// Empty unless `path` is a regular file.
std::string head_of_secret_file(const std::filesystem::path& path) {
  if (std::error_code ignored; !is_regular_file(path, ignored)) return "";
  std::string head(size_t{64} << 10, '\0');
  head.resize(static_cast<size_t>(
      std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head)).gcount()));
  return head;
}

void mask_env_files_in(const std::filesystem::path& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator file(folder, error); !error && file != end(file);
       file.increment(error)) {
    if (!is_env_file(file->path().filename().native())) continue;
    for (const auto& [name, secret] : secrets_in_settings(head_of_secret_file(file->path())))
      mask_secret(name, secret);
  }
}

void mask_files_of(const programs::RolePlan& role) {
  const std::filesystem::path folder = std::filesystem::path(".") / role.command.directory;
  mask_env_files_in(folder);
  for (const auto& [target, mount] : role.files.mounts) {
    if (!mount.is_secret) continue;
    std::error_code ignored;
    const std::filesystem::path file = weakly_canonical(folder / mount.source, ignored);
    remember_secret_file(file, head_of_secret_file(file));
  }
}

bool is_valid_text(const std::string& text, const Scenario& scenario) try {
  parse_scenario(text, scenario.name, "", {scenario.protocol, 1});
  return true;
} catch (const ConfigError&) {
  return false;
}

// A field that refuses a made-up word takes only Seedbed's own, such as the name of a fault. Those
// are no secrets, and a checker must find them in a trace.
void make_own_words_public(const Scenario& scenario, const std::string& text) {
  const std::string stored = concealed_fields(text);
  if (stored == text || !is_valid_text(text, scenario)) return;
  for (const std::string& name : referenced_secrets(stored)) {
    const std::string reference = reference_to_secret(name);
    const std::string value = revealed(reference);
    if (!secret_parts(name, value).empty() || references_to_words(name, value) != reference)
      continue;
    const std::string made_up = made_up_like(value, name);
    std::string trial = stored;
    for (size_t at = 0; (at = trial.find(reference, at)) != std::string::npos; at += made_up.size())
      trial.replace(at, reference.size(), made_up);
    if (!is_valid_text(resolved_fields(trial), scenario)) make_public(name);
  }
}

}  // namespace

void require_secrets(const Scenario& scenario) {
  const bool has_programs = subject_of(scenario).is_users_code;
  if (!has_programs && !knows_secrets()) return;
  const std::string text = to_text(scenario);
  if (has_programs) {
    if (const std::set<std::string> missing = missing_secrets(text); !missing.empty()) {
      throw ConfigError(fmt::format(
          "the run needs the real value of {}, which no reproducer holds: set that variable",
          join_with(missing, ", ")));
    }
    for (const std::string& name : referenced_secrets(text))
      remember_secret(name, revealed(reference_to_secret(name)));
    for (const programs::RolePlan& role : programs::plan_of(scenario).roles) mask_files_of(role);
    make_own_words_public(scenario, text);
  }
  add_public_text(concealed_fields(text));
}

}  // namespace seedbed
