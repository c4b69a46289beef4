// Executes common x86-64 instructions in place of a stopped thread. That takes a fraction of the
// time of a single step, and leaves the same registers, flags and memory.
//
//   if (!emulate(decode_for_emulation(bytes, address), tracee)) step_once(tracee);
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

inline constexpr size_t kMaxInstructionBytes = 15;

struct EmulatedInstruction {
  enum class Operation : uint8_t {
    kUnsupported,
    kNop,
    kMove,
    kMoveSigned,
    kMoveVector,  // between memory and an XMM register
    kMoveAlignedVector,
    kLoadAddress,
    kAdd,
    kSubtract,
    kCompare,
    kAnd,
    kOr,
    kXor,
    kTest,
    kIncrement,
    kDecrement,
    kExchange,
    kExchangeAndAdd,
    kCompareAndExchange,
    kPush,
    kPop,
    kCall,
    kReturn,
    kJump,
    kJumpIf,
    kSetIf,
  };

  struct Operand {
    enum Kind : uint8_t { kConstant, kRegister, kVectorRegister, kMemory };

    Kind kind = kConstant;
    uint8_t bytes = 8;
    uint8_t number = 0;  // of the register; for a general one, that of DWARF
  };

  Operation operation = Operation::kUnsupported;
  uint8_t condition = 0;              // of kJumpIf and kSetIf: the last four bits of the opcode
  std::array<Operand, 2> operands{};  // the destination comes first
  uint64_t constant = 0;              // for a direct jump or call, its target
  Address next = 0;                   // the instruction that follows

  // The address of the memory operand.
  std::optional<uint8_t> base = std::nullopt;
  std::optional<uint8_t> index = std::nullopt;
  uint8_t scale = 0;
  bool is_thread_local = false;
  uint64_t displacement = 0;
};

// `bytes` begin with the instruction that is at `address`.
EmulatedInstruction decode_for_emulation(std::string_view bytes, Address address);

// The thread must be stopped before `instruction`. Returns false, and changes nothing, if the
// instruction is unsupported or may fault. The processor must then execute it.
bool emulate(const EmulatedInstruction& instruction, Tracee& tracee);

}  // namespace seedbed::guest
