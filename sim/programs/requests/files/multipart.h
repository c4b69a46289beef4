// Bodies of the type multipart/form-data (RFC 7578).
#pragma once

#include <span>
#include <string>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples::files {

struct FormPart {
  std::string name;
  std::string content;
  std::string file_name = {};
  std::string type = {};
};

// Replaces the body and the Content-Type of `request`.
void set_multipart_body(std::span<const FormPart> parts, Request& request);

}  // namespace seedbed::examples::files
