// Unwinder: computes the registers of a function's caller, by .eh_frame or Go's table.
//
//   std::optional<FrameState> caller = unwinder.caller_of(state, address, tracee);
#pragma once

#include <elfutils/libdw.h>

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include "sim/os/supervisor/code/go_table.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest::code {

struct FrameState {
  static constexpr size_t kFramePointer = 6;
  static constexpr size_t kStackPointer = 7;
  static constexpr size_t kProgramCounter = 16;

  std::array<uint64_t, 17> registers{};  // by their numbers in DWARF
  bool is_in_call = false;               // the program counter is a return address
};

// For code without tables. Empty if the frame pointer does not point into the stack.
std::optional<FrameState> caller_by_frame_pointer(const FrameState& state, const Tracee& tracee);
// For a function that has `frame_size` bytes below its return address.
FrameState caller_by_frame_size(FrameState state, uint64_t frame_size, const Tracee& tracee);

class Unwinder {
 public:
  Unwinder(const ElfFile& file, const GoTable& go);

  // `address` is the frame's place at link time. At the end of the stack, the result is empty or
  // its program counter points to no code.
  std::optional<FrameState> caller_of(const FrameState& state, uint64_t address,
                                      const Tracee& tracee) const;

 private:
  const GoTable& go_;
  std::unique_ptr<Dwarf_CFI, int (*)(Dwarf_CFI*)> cfi_;
};

}  // namespace seedbed::guest::code
