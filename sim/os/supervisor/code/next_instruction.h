// The instruction that a stopped thread executes next, and the step over it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

struct NextInstruction {
  bool is_atomic = false;
  bool is_pause = false;
  bool reads_memory = false;  // and does not write it; the stack does not count
  bool sets_flags = false;
  bool tests_flags = false;  // apart from the overflow flag

  std::vector<MemoryRange> inputs = {};  // its own bytes, and the memory that it reads

  // Hashes of its operands.
  uint64_t addresses = 0;
  uint64_t memory_values = 0;
  uint64_t register_values = 0;  // only if it sets flags
};

NextInstruction next_instruction(const Tracee& tracee);

// Executes one instruction. Returns the stop if it has any other cause.
std::optional<Stop> step_once(Tracee& tracee);

}  // namespace seedbed::guest
