// Volumes, bind mounts, secrets and configs, as the mounts of options.service. The host's files
// never change.
#pragma once

#include <filesystem>
#include <optional>

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// True if `path` is `folder`, or lies below it. Both are normal.
bool is_at_or_below(const std::filesystem::path& path, const std::filesystem::path& folder);

// The host's path that a bind mount of `service` shows at `path`, if one does.
std::optional<std::filesystem::path> bound_path(const Service& service,
                                                const std::filesystem::path& path);

// Adds to the role's `host_build`, and returns the fields of the copy.
Tree& add_copy(RoleDraft& role, const std::filesystem::path& source, const std::string& target);

// Follows `volumes_from`, and sets `is_shared` for the volumes that the nodes mount more than once.
void mark_shared_volumes(std::vector<Service>& services);

// Adds the role's `mount`, `data_path` and `read_only`. Throws ConfigError.
void add_mounts(RoleDraft& role, Warnings& warnings);

// Nodes share no bind mounts. Warns if they have a writable one in common, and adds
// `shared_mount` and `host_socket` to `options`, which has an item for each of the `services`.
// `folder` is the scenario's.
void add_shared_mounts(const std::vector<Service>& services, const std::filesystem::path& folder,
                       Tree& options, Warnings& warnings);

}  // namespace seedbed::compose_file
