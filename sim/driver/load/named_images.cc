#include "sim/driver/load/named_images.h"

#include <fmt/format.h>

#include <filesystem>
#include <vector>

#include "sim/core/check.h"
#include "sim/os/image/account.h"
#include "sim/os/image/image.h"
#include "sim/os/image/store.h"
#include "sim/os/process/host/host_view.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/report/text.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

void require_usable_image(const programs::ImagePlan& wanted, const programs::RolePlan& role) {
  const auto image = container::load_image(wanted.name);
  container::account_of(wanted.user.empty() ? image->user : wanted.user, *image->files);
  for (const std::string& group : role.further_groups)
    container::account_of("0:" + group, *image->files);
  if (image->entry_point.empty() && image->command.empty() && role.command.line.empty() &&
      wanted.entry_point.empty())
    throw ConfigError("neither the role nor its image has a command");
}

void require_mounted_files(const programs::RolePlan& role) {
  for (const auto& [target, mount] : role.files.mounts) {
    const auto source = std::filesystem::path(role.command.directory) / mount.source;
    if (mount.type == programs::MountPlan::Type::kBind && host_view().mode_of(source) == 0)
      throw ConfigError(fmt::format("there is no file {} to mount", source.string()));
  }
}

}  // namespace

std::set<std::string> roles_with_images(const Scenario& scenario) {
  std::set<std::string> roles;
  for (const programs::RolePlan& role : programs::plan_of(scenario).roles) {
    if (role.image) roles.insert(role.name());
  }
  return roles;
}

std::optional<Objection> missing_image(const Scenario& scenario) {
  const std::vector<programs::RolePlan> roles = programs::plan_of(scenario).roles;
  for (size_t i = 0; i < roles.size(); ++i) {
    try {
      if (const auto& image = roles[i].image) require_usable_image(*image, roles[i]);
      require_mounted_files(roles[i]);
    } catch (const ConfigError& error) {
      return Objection{fmt::format("role[{}]", i),
                       fmt::format("{}: {}", roles[i].name(), plain(error.what()))};
    }
  }
  if (!roles_with_images(scenario).empty()) container::trim_images();
  return std::nullopt;
}

std::map<std::string, std::string> image_digests(const Scenario& scenario) {
  std::map<std::string, std::string> digests;
  for (const programs::RolePlan& role : programs::plan_of(scenario).roles) {
    try {
      if (role.image) digests.emplace(role.name(), container::load_image(role.image->name)->digest);
    } catch (const ConfigError&) {
      // missing_image() says why.
    }
  }
  return digests;
}

}  // namespace seedbed
