// FileId: identifies a file within a node, whatever names it has.
#pragma once

#include <compare>
#include <cstdint>

namespace seedbed::guest {

struct FileId {
  enum class Device {
    kAnonymous,  // pipes, sockets and the like
    kRoot,
    kDisk,
    kShared,  // `number` depends on the host, so no program may see it
  };

  Device device = Device::kAnonymous;
  uint64_t number = 0;

  auto operator<=>(const FileId&) const = default;
};

}  // namespace seedbed::guest
