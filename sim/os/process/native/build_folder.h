// BuildFolder: where a build tool puts its results.
#pragma once

#include <filesystem>
#include <string>

namespace seedbed {

// Each folder `name` that has the file `beside` next to it, as "target" has "pom.xml". An absolute
// `name` is that one folder.
struct BuildFolder {
  std::filesystem::path name;
  std::string beside = {};
};

}  // namespace seedbed
