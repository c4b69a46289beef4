#include "protocols/servers/spec_images.h"

#include <fmt/format.h>

#include <filesystem>

#include "sim/guest/data/storage.h"
#include "sim/guest/file_tree.h"
#include "sim/programs/disk/node_disk.h"
#include "sim/run/plan/service_fields.h"

namespace seedbed::servers {

std::string complaint_about_image(const wire::Service& service) {
  if (service.has_build() && !service.image().empty()) return "give either image or build";
  if (!runs_in_image(service)) {
    const bool has_none = service.entrypoint().empty() && service.working_dir().empty() &&
                          service.user().empty() && service.mount().empty();
    return has_none ? "" : "entrypoint, working_dir, user and mount need an image";
  }
  if (!service.working_dir().empty() && !service.working_dir().starts_with('/'))
    return "working_dir must be an absolute path";
  for (const wire::Mount& mount : service.mount()) {
    const std::string target = std::filesystem::path(mount.target()).lexically_normal();
    if (mount.source().empty() || !target.starts_with('/'))
      return "a mount needs a source, and an absolute path as its target";
    if (!programs::may_lie_on_disk(target) || guest::is_within(target, guest::kDataDirectory))
      return fmt::format("nothing of the host can be mounted at {}", target);
  }
  return "";
}

std::shared_ptr<programs::RoleImage> role_image_of(const wire::Service& service) {
  if (!runs_in_image(service)) return nullptr;
  programs::RoleImage::Options options{
      .name = container::image_name_of(service, ""),
      .entry_point = {service.entrypoint().begin(), service.entrypoint().end()},
      .directory = service.working_dir(),
      .user = service.user()};
  for (const wire::Mount& mount : service.mount()) options.mounts[mount.target()] = mount.source();
  return std::make_shared<programs::RoleImage>(std::move(options));
}

}  // namespace seedbed::servers
