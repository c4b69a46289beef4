// What a layout or an archive says about its image.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/os/image/image.h"
#include "sim/os/image/streams.h"

namespace seedbed::container {

struct Manifest {
  struct Layer {
    std::string digest;  // without compression
    std::string member;
  };

  Image image;  // without its files
  std::vector<Layer> layers;
  std::string configuration;  // in JSON
};

// `source` is a folder or a tar archive.
Manifest read_manifest(const std::filesystem::path& source);
// Its layers have no members.
Manifest manifest_with_configuration(std::string text);
Stream open_member(const std::filesystem::path& source, const std::string& name);

}  // namespace seedbed::container
