// Host: what a session of `play` knows of the program that runs it, which is the command line or a
// browser's worker.
#pragma once

#include <functional>
#include <string>

#include "sim/report/page/columns.h"

namespace seedbed::play {

using Json = PageJson;

struct Host {
  std::string revision;
  std::string program;  // as the commands in reports call it
  // Applied to all that the page gets; may be empty.
  std::function<void(Json& data)> mask_secrets = {};
};

}  // namespace seedbed::play
