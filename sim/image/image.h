// Image: a container image, from an OCI layout, an archive of one, or an archive of `docker save`.
//
//   const auto image = load_image({.name = "db.tar", .directory = "examples"});
//   guest::RootFiles root(image->files);
//
// See docs/reference/images.md.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/guest/root/root_files.h"

namespace seedbed::container {

struct Image {
  std::string digest;  // of its configuration, which has the digests of its layers
  std::vector<std::string> entry_point;
  std::vector<std::string> command;
  std::vector<std::string> environment;  // "NAME=VALUE"
  std::vector<std::string> volumes;
  std::string directory;  // may be empty
  std::string user;       // may be empty
  std::shared_ptr<const guest::PackedFiles> files;
};

// What Docker or Podman needs to build an image.
struct BuildRecipe {
  std::string context;                 // a folder
  std::string dockerfile;              // from the context; may be empty
  std::string target;                  // may be empty
  std::vector<std::string> arguments;  // "NAME=VALUE" or "NAME"

  auto operator<=>(const BuildRecipe&) const = default;
};

struct ImageName {
  std::string name;                       // a path, or "docker://NAME"
  std::string directory;                  // from which a path counts
  std::optional<BuildRecipe> build = {};  // replaces `name`
};

// The image of a servers::wire::Service, whose type this layer does not know.
template <class Service>
ImageName image_name_of(const Service& service, const std::string& directory) {
  if (!service.has_build()) return {service.image(), directory};
  const auto& build = service.build();
  return {"built in " + (build.context().empty() ? "." : build.context()), directory,
          BuildRecipe{build.context(),
                      build.dockerfile(),
                      build.target(),
                      {build.arg().begin(), build.arg().end()}}};
}

// Blocks in real time while it builds, fetches and unpacks what the cache lacks. A process reads
// each image once. Throws ConfigError. Within a run, the caller must hold a ChildDoor.
std::shared_ptr<const Image> load_image(const ImageName& wanted);

}  // namespace seedbed::container
