// Attributes: what an inode records beside its mode and content.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/os/supervisor/epoch.h"

namespace seedbed::guest {

struct Attributes {
  // Nothing: the user or group with which the node starts its commands.
  std::optional<uint32_t> user;
  std::optional<uint32_t> group;
  bool has_host_mode = false;  // a file of the host, until chmod(2): see permissions.h
  // Since 1970.
  Duration accessed = kWallTimeAtStart;
  Duration modified = kWallTimeAtStart;
  Duration changed = kWallTimeAtStart;
  std::map<std::string, std::string> extended;  // xattr(7)
};

}  // namespace seedbed::guest
