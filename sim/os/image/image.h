// Image: a container image, from an OCI layout, an archive of one, or an archive of `docker save`.
//
//   const auto image = load_image({.name = "db.tar", .directory = "examples"});
//   guest::RootFiles root(image->files);
//
// See docs/reference/images.md.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/image/image_name.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::container {

struct Image {
  std::string digest;  // of its configuration, which has the digests of its layers
  std::vector<std::string> entry_point;
  std::vector<std::string> command;
  std::vector<std::string> environment;  // "NAME=VALUE"
  std::vector<std::string> volumes;
  std::string directory;                 // may be empty
  std::string user;                      // may be empty
  std::string stop_signal;               // may be empty
  std::vector<std::string> health_test;  // "CMD" or "CMD-SHELL" and a command; else there is none
  int64_t health_timeout_ns = 0;         // 0: the default
  int64_t health_start_period_ns = 0;
  std::shared_ptr<const guest::PackedFiles> files;
};

// The images of a bundle, by the name and the directory of their ImageName.
using PackedImages = std::map<std::pair<std::string, std::string>, std::shared_ptr<const Image>>;

// Blocks in real time while it builds, fetches and unpacks what the cache lacks. A process reads
// each image once. Throws ConfigError. Within a run, the caller must hold a ChildDoor.
// While host_view() is a bundle, only its images exist.
std::shared_ptr<const Image> load_image(const ImageName& wanted);

}  // namespace seedbed::container
