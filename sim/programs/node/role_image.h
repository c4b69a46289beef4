// RoleImage: the container image in which the nodes of a role run, with what the scenario changes
// about it. See docs/reference/images.md.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/guest/guest.h"
#include "sim/image/image.h"

namespace seedbed::programs {

class Machine;

class RoleImage {
 public:
  struct Options {
    container::ImageName name;                  // install() sets its directory
    std::vector<std::string> entry_point;       // empty: the image's; one empty word: none
    std::string directory;                      // empty: the image's
    std::string user;                           // empty: the image's
    std::map<std::string, std::string> mounts;  // paths of the host, by target
  };

  explicit RoleImage(Options options) : options_(std::move(options)) {}

  // Gives the machine that boots with `guest` the files, the user and the variables of the image.
  // Throws ChildFailure.
  void install(const Machine& machine, guest::GuestOptions& guest);
  // The entry point, followed by `command` or else the image's. Call install() first.
  std::string with_entry_point(const std::string& command) const;

 private:
  std::shared_ptr<guest::RootFiles> root_for(const Machine& machine,
                                             const std::string& start) const;

  Options options_;
  std::shared_ptr<const container::Image> image_;
};

// Null unless the role of `machine` has an image.
RoleImage* image_of(const Machine& machine);

// The line that starts the role's server or client, whose `command` may be empty with an image.
std::string line_of_program(const Machine& machine, const std::string& command);

}  // namespace seedbed::programs
