// Host: what a session of `play` knows of the program that runs it, which is the command line or a
// browser's worker.
#pragma once

#include <functional>
#include <string>

#include "sim/report/page/columns.h"

namespace seedbed::play {

using Json = PageJson;

struct Opening;

struct Host {
  std::string revision;
  std::string program;  // as the commands in reports call it
  // Applied to all that the page gets; may be empty.
  std::function<void(Json& data)> mask_secrets = {};
  // Blocks. Empty if the page opens a puzzle by its address instead.
  std::function<Opening(const std::string& name)> open_puzzle = {};
};

}  // namespace seedbed::play
