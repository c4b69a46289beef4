#include "tools/cli/common/named_images.h"

#include <fmt/format.h>

#include <filesystem>
#include <sstream>
#include <vector>

#include "sim/core/check.h"
#include "sim/image/account.h"
#include "sim/image/image.h"
#include "sim/report/text.h"
#include "sim/run/plan/program_roles.h"
#include "sim/run/plan/service_fields.h"

namespace seedbed {
namespace {

constexpr std::string_view kImageLine = "# image ";

struct ImageOfRole {
  int index = 0;  // of the role
  const run::Role* role = nullptr;
  servers::wire::Service service;
  container::ImageName name;
};

std::vector<ImageOfRole> images_of_roles(const Scenario& scenario) {
  std::vector<ImageOfRole> images;
  const servers::wire::ServiceFields options = service_fields_of(scenario);
  for (const servers::wire::Service& service : options.service()) {
    for (int i = 0; i < scenario.data.role_size(); ++i) {
      const run::Role& role = scenario.data.role(i);
      if (!runs_in_image(service) || role.name() != service.role()) continue;
      const std::string directory = command_of(scenario.data, &role).directory;
      images.push_back({i, &role, service, container::image_name_of(service, directory)});
    }
  }
  return images;
}

void require_usable_image(const ImageOfRole& named, const run::Scenario& data) {
  const auto image = container::load_image(named.name);
  const std::string& user = named.service.user();
  container::account_of(user.empty() ? image->user : user, *image->files);
  for (const servers::wire::Mount& mount : named.service.mount()) {
    const auto source = std::filesystem::path(named.name.directory) / mount.source();
    if (std::error_code ignored; !exists(source, ignored))
      throw ConfigError(fmt::format("there is no file {} to mount", source.string()));
  }
  if (image->entry_point.empty() && image->command.empty() &&
      command_of(data, named.role).line.empty() && named.service.entrypoint().empty())
    throw ConfigError("neither the role nor its image has a command");
}

}  // namespace

std::set<std::string> roles_with_images(const Scenario& scenario) {
  std::set<std::string> roles;
  for (const ImageOfRole& named : images_of_roles(scenario)) roles.insert(named.role->name());
  return roles;
}

std::optional<Objection> missing_image(const Scenario& scenario) {
  for (const ImageOfRole& named : images_of_roles(scenario)) {
    try {
      require_usable_image(named, scenario.data);
    } catch (const ConfigError& error) {
      return Objection{fmt::format("role[{}]", named.index),
                       fmt::format("{}: {}", named.role->name(), plain(error.what()))};
    }
  }
  return std::nullopt;
}

std::map<std::string, std::string> image_digests(const Scenario& scenario) {
  std::map<std::string, std::string> digests;
  for (const ImageOfRole& named : images_of_roles(scenario)) {
    try {
      digests.emplace(named.role->name(), container::load_image(named.name)->digest);
    } catch (const ConfigError&) {
      // missing_image() says why.
    }
  }
  return digests;
}

std::string image_digest_lines(const Scenario& scenario) {
  std::string text;
  for (const auto& [role, digest] : image_digests(scenario))
    text += fmt::format("{}{} {}\n", kImageLine, digest, role);
  return text;
}

std::string changed_images_text(const Scenario& scenario, std::string_view reproducer) {
  const std::map<std::string, std::string> present = image_digests(scenario);
  std::istringstream lines{std::string(reproducer)};
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(kImageLine)) continue;
    std::string recorded;
    std::string role;
    std::istringstream(line.substr(kImageLine.size())) >> recorded >> role;
    const auto found = present.find(role);
    if (found == present.end() || found->second == recorded) continue;
    text += fmt::format(
        "  changed     the image of {} is not what was recorded: its digest was {}, and is {}\n",
        role, plain(recorded), found->second);
  }
  return text;
}

}  // namespace seedbed
