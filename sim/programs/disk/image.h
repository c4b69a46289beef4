// Images: what a node's data directory holds when a run begins. A command such as initdb makes one
// once for all seeds, on a machine of its own whose time and entropy never differ. So each run is
// still a function of its seed.
#pragma once

#include <memory>

#include "sim/os/supervisor/data/storage.h"
#include "sim/os/supervisor/guest.h"

namespace seedbed::programs {

// The data directory after `command` has run, with the limits and the user of `node`. This
// process and the user's cache keep the result. Takes no virtual time. Throws ChildFailure if the
// command fails.
std::shared_ptr<const guest::DataImage> image_made_by(const ChildCommand& command,
                                                      const guest::GuestOptions& node);

}  // namespace seedbed::programs
