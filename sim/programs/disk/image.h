// Images: what a node's data directory holds when a run begins. A command such as initdb makes one
// once for all seeds, on a machine of its own whose time and entropy never differ. So each run is
// still a function of its seed.
#pragma once

#include <memory>

#include "sim/child/child.h"
#include "sim/guest/credentials.h"
#include "sim/guest/data/storage.h"

namespace seedbed::programs {

// The data directory after `command` has run. This process keeps the result, and runs the same
// command only once. Takes no virtual time. Throws ChildFailure if the command fails.
std::shared_ptr<const guest::DataImage> image_made_by(const ChildCommand& command,
                                                      const ChildLimits& limits,
                                                      const guest::Credentials& user);

}  // namespace seedbed::programs
