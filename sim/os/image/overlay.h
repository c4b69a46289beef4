// Puts the layers of an image on top of each other, by "Image Layer Filesystem Changeset" of the
// OCI image specification.
#pragma once

#include <vector>

#include "sim/os/image/layer.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::container {

// Links and absolute paths count from the root of `files`. Devices are left out.
void apply_layer(const std::vector<LayerEntry>& layer, guest::PackedFiles& files,
                 Allowance& allowance);

}  // namespace seedbed::container
