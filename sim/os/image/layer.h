// The layers of an image, in the cache. Each has a folder with an index of its entries, and with
// the bytes of each regular file under the number of its entry. So nothing that a layer says
// becomes a name or a link on the host.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/os/image/streams.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::container {

// What is left of the limits of one image. The functions throw once it is used up.
class Allowance {
 public:
  void take_content(uint64_t bytes);
  void take_entry(size_t name_bytes);

 private:
  uint64_t content_bytes_ = uint64_t{8} << 30;
  uint64_t entries_ = 1'000'000;
  uint64_t name_bytes_ = uint64_t{256} << 20;
};

struct LayerEntry {
  std::string path;        // as in the archive
  guest::PackedFile file;  // a hard link has no type, and the path of its file as content
};

// The name of the layer's folder in the cache.
inline std::string folder_of_layer(const std::string& digest) {
  return "layer-" + digits_of(digest);
}

// The entries of the layer whose tar archive, without compression, has `digest`. Calls `open`
// unless the layer is in the cache.
std::vector<LayerEntry> entries_of_layer(const std::string& digest,
                                         const std::function<Stream()>& open, Allowance& allowance);

}  // namespace seedbed::container
