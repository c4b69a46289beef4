// RoleImage: the container image in which the nodes of a role run, with what the scenario changes
// about it. See docs/reference/images.md.
#pragma once

#include <memory>
#include <string>

#include "sim/os/image/image.h"
#include "sim/os/supervisor/guest.h"
#include "sim/programs/plan/program_plan.h"

namespace seedbed::programs {

class Machine;

class RoleImage {
 public:
  // `plan` must outlive this object.
  explicit RoleImage(const ImagePlan& plan) : plan_(plan) {}

  // Gives the machine that boots with `guest` the files, the user and the variables of the image.
  // Throws ChildFailure.
  void install(const Machine& machine, guest::GuestOptions& guest);
  // Call install() first.
  const container::Image& image() const { return *image_; }
  // The entry point, followed by `command` or else the image's. Call install() first.
  std::string with_entry_point(const std::string& command) const;

 private:
  const ImagePlan& plan_;
  std::shared_ptr<const container::Image> image_;
};

}  // namespace seedbed::programs
