#include "sim/driver/load/named_secrets.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "sim/child/secrets/secret_rules.h"
#include "sim/child/secrets/secrets.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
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

}  // namespace

void require_secrets(const Scenario& scenario) {
  if (!subject_of(scenario).is_users_code) return;
  const std::string text = to_text(scenario);
  if (const std::set<std::string> missing = missing_secrets(text); !missing.empty()) {
    throw ConfigError(fmt::format(
        "the run needs the real value of {}, which no reproducer holds: set that variable",
        join_with(missing, ", ")));
  }
  for (const std::string& name : referenced_secrets(text))
    mask_secret(name, revealed(reference_to_secret(name)));
  for (const programs::RolePlan& role : programs::plan_of(scenario).roles) mask_files_of(role);
  treat_as_public(text);
}

}  // namespace seedbed
