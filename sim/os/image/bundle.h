// Bundles: a reproducer in one file with all that its run reads. See docs/reference/bundles.md.
//
// A bundle is a tar archive of two members. The first has the format's number and the digests of
// the second, which is a layer (layer.h): an index (bundle.proto), and then the files' contents. So
// the limits of images hold, and no path of a bundle becomes a path of the host.
//
//   use_host(open_bundle("lost-update.bundle"), own_inputs(scenario));
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/image/bundle_mark.h"
#include "sim/os/image/census.h"
#include "sim/os/image/image.h"
#include "sim/os/image/layer.h"
#include "sim/os/supervisor/root/packed_host.h"

namespace seedbed::container {

inline constexpr std::string_view kBundleFormat = "1";
inline constexpr const char* kBundleLayer = "layer.tar.zst";

struct Bundle final : guest::PackedHost {
  std::string reproducer;  // its text
  PackedImages images;
};

// Blocks while it unpacks what the cache lacks. Throws ConfigError for a damaged or oversized file.
std::shared_ptr<Bundle> open_bundle(const std::string& path);

// Blocks. Gives the bytes of the file to `write`. Throws ConfigError.
void write_bundle(const std::string& reproducer, const Census& census,
                  const std::function<void(std::string_view bytes)>& write);

}  // namespace seedbed::container
