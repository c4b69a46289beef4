// The files of a container: its mounts, the copies of its Dockerfile, and its /etc/hosts. The
// functions throw ChildFailure.
#pragma once

#include <memory>

#include "sim/os/image/image.h"
#include "sim/os/supervisor/guest.h"

namespace seedbed::programs {

class Machine;

// Lays the role's files over `image`, or over the host's files if that is null. Returns null if the
// role sees the host's files as they are.
std::shared_ptr<guest::RootFiles> lay_out_files(const Machine& machine,
                                                const container::Image* image,
                                                const guest::GuestOptions& guest);

// True if /data begins empty, and hides what an image has there.
bool has_plain_data_folder(const Machine& machine);

// Does what an engine does at each start of a container: empties each tmpfs, and writes the texts.
void renew_mounts(const Machine& machine, const guest::GuestOptions& guest);

}  // namespace seedbed::programs
