// What a command is to the container in which it starts.
#pragma once

namespace seedbed::guest {

enum class CommandPurpose {
  kOfNode,      // it starts in the container's working directory
  kMain,        // the same, and its first process is the container's main process
  kOfScenario,  // without an image, it starts in its own folder of the host
};

}  // namespace seedbed::guest
