// Keeps the data directories that commands have prepared in $XDG_CACHE_HOME/seedbed/data, or else
// in ~/.cache/seedbed/data. Processes may share the folder. A folder that is damaged or cannot be
// written only costs time.
//
//   if (!load_data_image(key)) {
//     HostInputs inputs;
//     const DataImage image = prepare(inputs);
//     store_data_image(key, image, inputs);
//   }
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/os/supervisor/data/storage.h"

namespace seedbed::guest {

// What a command has learnt about the files of the host.
class HostInputs {
 public:
  enum class Use : uint8_t {
    kName,     // it has looked at the entry itself, which may be absent
    kTarget,   // the same, through a final symbolic link
    kEntries,  // it has listed the directory
  };
  // A hash of each file's state at its first use, by absolute path.
  using Versions = std::map<std::pair<std::string, Use>, uint64_t>;

  void note(const std::string& path, Use use);
  // Notes a file that was read or executed, and the loader that it names if it is a program.
  void note_with_loader(const std::string& path);
  const Versions& versions() const { return versions_; }
  // False if a file was so new that another change might leave its times as they are.
  bool are_settled() const { return are_settled_; }

 private:
  Versions versions_;
  std::chrono::system_clock::time_point begin_ = std::chrono::system_clock::now();
  bool are_settled_ = true;
};

// `key` holds all that the image depends on, apart from the host's files, this machine and Seedbed
// itself. Nothing unless all of these are as they were when the image was stored.
std::optional<DataImage> load_data_image(const std::string& key);
// Also removes the images that were used least recently, beyond 100 or 1 GiB.
void store_data_image(const std::string& key, const DataImage& image, const HostInputs& inputs);

}  // namespace seedbed::guest
