#include "sim/os/supervisor/capabilities.h"

namespace seedbed::guest {

void Capabilities::follow_change_of_user(const Credentials::Ids& before,
                                         const Credentials::Ids& after) {
  const auto has_root = [](const Credentials::Ids& ids) {
    return ids.real == 0 || ids.effective == 0 || ids.saved == 0;
  };
  if (has_root(before) && !has_root(after)) {
    ambient = 0;
    if (!are_kept) permitted = effective = 0;
  }
  if (before.effective == 0 && after.effective != 0) effective = 0;
  if (before.effective != 0 && after.effective == 0) effective = permitted;
}

void Capabilities::follow_execve(const Credentials::Ids& user) {
  permitted = user.real == 0 || user.effective == 0 ? inheritable | bounding : ambient;
  effective = user.effective == 0 ? permitted : ambient;
  are_kept = false;
}

}  // namespace seedbed::guest
