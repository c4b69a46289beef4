// Volumes, secrets and configs, as folders on the simulated disk and as links in a node's private
// files. The host's files never change.
#pragma once

#include <filesystem>
#include <optional>

#include "sim/compose/role_draft.h"

namespace seedbed::compose_file {

// True if `path` is `folder`, or lies below it. Both are normal.
bool is_at_or_below(const std::filesystem::path& path, const std::filesystem::path& folder);

// The host's path that a bind mount of `service` shows at `path`, if one does.
std::optional<std::filesystem::path> bound_path(const Service& service,
                                                const std::filesystem::path& path);

// Adds the role's `data_path` and `setup`. Throws ConfigError.
void add_mounts(RoleDraft& role, Warnings& warnings);

// Nodes share no files. Warns if they have a writable volume or bind mount in common, and adds
// `shared_mount` and `host_socket` to `options`, which has an item for each of the `services`.
// `folder` is the scenario's.
void add_shared_mounts(const std::vector<Service>& services, const std::filesystem::path& folder,
                       Tree& options, Warnings& warnings);

}  // namespace seedbed::compose_file
