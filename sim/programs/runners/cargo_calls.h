// Learns how a command of Cargo calls its test binaries. See `target.<triple>.runner` in Cargo's
// reference.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/programs/runners/command_words.h"

namespace seedbed::runners {

struct CargoCalls {
  enum class Binaries : uint8_t { kLeftOut, kRun };

  std::vector<TestBinary> binaries;
  std::string output;  // of the command
};

// Blocks while `command` runs natively, with the launcher of `request`. Throws ConfigError.
CargoCalls record_cargo_calls(const SuiteRequest& request, const CommandWords& command,
                              CargoCalls::Binaries binaries);

// `cargo metadata` for the request's workspace.
CommandWords question_for_metadata(const SuiteRequest& request);

}  // namespace seedbed::runners
