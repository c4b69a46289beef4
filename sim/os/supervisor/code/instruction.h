// Decodes an x86-64 instruction into what the search for sites needs to know about it.
//
//   if (decode_instruction(file.bytes_at(address), address).is_atomic) ...
#pragma once

#include <cstdint>
#include <string_view>

namespace seedbed::guest::code {

struct Instruction {
  enum class Flow : uint8_t {
    kNext,
    kBranch,  // to the target or the next instruction
    kJump,
    kCall,
    kTrap,  // enters the kernel, which may or may not return
    kStop,  // ret, ud2, hlt
  };
  // What the address of the memory operand is relative to.
  enum class Base : uint8_t { kNoOperand, kZero, kRip, kRsp, kRbp, kR14, kThread, kOther };

  uint8_t length = 1;
  bool is_plausible = false;  // false if it is invalid, or compilers never emit it
  bool is_nop = false;
  bool is_atomic = false;
  bool may_stall = true;  // false if a single step over it is visible, or it traps
  Flow flow = Flow::kNext;
  uint64_t target = 0;      // of a direct jump or call; otherwise 0
  uint64_t immediate = 0;   // of a mov or push, if it is wide enough for an address
  int first_register = -1;  // 0 to 15: the 64-bit register that is loaded, called or jumped to

  Base base = Base::kNoOperand;
  bool accesses_memory = false;
  uint64_t displacement = 0;  // with kRip, the operand's address
};

Instruction decode_instruction(std::string_view bytes, uint64_t address);

// Decoders of different versions know different instructions.
uint64_t decoder_version();

}  // namespace seedbed::guest::code
