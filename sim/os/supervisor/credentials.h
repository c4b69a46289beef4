// Credentials: the user and groups of a process, as in credentials(7). They are virtual: on the
// host, every program runs as the user who started Seedbed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace seedbed::guest {

// The default user and group. Most systems call it nobody.
inline constexpr uint32_t kUserId = 65534;

struct Credentials {
  struct Ids {
    uint32_t real = kUserId;
    uint32_t effective = kUserId;
    uint32_t saved = kUserId;
  };

  bool is_root() const { return user.effective == 0; }
  bool is_in_group(uint32_t id) const {
    return id == group.effective || std::find(groups.begin(), groups.end(), id) != groups.end();
  }

  Ids user;
  Ids group;
  std::vector<uint32_t> groups;  // supplementary
};

}  // namespace seedbed::guest
