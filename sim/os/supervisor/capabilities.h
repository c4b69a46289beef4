// Capabilities: the privileges of a process, as in capabilities(7). Like Credentials, they are
// virtual. Access to files does not consult them: it depends on the effective user alone.
#pragma once

#include <linux/capability.h>

#include <cstdint>

#include "sim/os/supervisor/credentials.h"

namespace seedbed::guest {

struct Capabilities {
  static constexpr uint64_t kLast = 40;  // of Linux 6.1
  static constexpr uint64_t kAll = (uint64_t{2} << kLast) - 1;

  bool has(int capability) const { return (effective >> capability & 1) != 0; }
  void follow_change_of_user(const Credentials::Ids& before, const Credentials::Ids& after);
  // No file has capabilities, and set-id bits have no effect.
  void follow_execve(const Credentials::Ids& user);

  uint64_t effective = 0;
  uint64_t permitted = 0;
  uint64_t inheritable = 0;
  uint64_t ambient = 0;
  uint64_t bounding = kAll;
  bool are_kept = false;  // PR_SET_KEEPCAPS
};

}  // namespace seedbed::guest
