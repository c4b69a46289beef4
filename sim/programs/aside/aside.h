// Runs one command under the supervisor, on a machine outside of the world. Its time and entropy
// never differ, and it takes no virtual time of the run.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "sim/os/supervisor/command.h"
#include "sim/os/supervisor/guest.h"

namespace seedbed::programs {

struct AsideResult {
  // "exited with status 1" or "did not end", with the calls that were refused.
  std::string describe_end() const;

  std::shared_ptr<guest::Command> command;  // without a status after ten minutes of its own time
  std::set<std::string> refused_calls;
};

// The command's files are older than those of the run. Throws ChildFailure.
AsideResult run_aside(const ChildCommand& command, const guest::GuestOptions& machine,
                      std::string_view input = {});

}  // namespace seedbed::programs
