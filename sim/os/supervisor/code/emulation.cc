// Invariants:
// 1. An instruction writes to at most one place outside of the general registers, within one page,
//    and only if nothing before has failed. So an emulation that fails has changed nothing.
// 2. Memory is accessed with the thread's own rights, so every access that would fault fails.
#include "sim/os/supervisor/code/emulation.h"

#include <Zydis/Zydis.h>

#include <bit>
#include <cstring>
#include <string>

#include "sim/core/check.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

using EmulatedOperation = EmulatedInstruction::Operation;
using EmulatedOperand = EmulatedInstruction::Operand;

uint64_t low_bytes(uint64_t value, size_t bytes) {
  return bytes < sizeof(value) ? value & ((uint64_t{1} << 8 * bytes) - 1) : value;
}

uint64_t sign_extended(uint64_t value, size_t bytes) {
  const uint64_t sign = uint64_t{1} << (8 * bytes - 1);
  return (low_bytes(value, bytes) ^ sign) - sign;
}

EmulatedOperation operation_to_emulate(const ZydisDecodedInstruction& decoded) {
  using enum EmulatedInstruction::Operation;
  switch (decoded.mnemonic) {
    case ZYDIS_MNEMONIC_NOP:
    case ZYDIS_MNEMONIC_PAUSE: return kNop;
    case ZYDIS_MNEMONIC_MOV:
    case ZYDIS_MNEMONIC_MOVZX: return kMove;
    case ZYDIS_MNEMONIC_MOVSX:
    case ZYDIS_MNEMONIC_MOVSXD: return kMoveSigned;
    case ZYDIS_MNEMONIC_MOVD:
    case ZYDIS_MNEMONIC_MOVQ:
    case ZYDIS_MNEMONIC_MOVSS:
    case ZYDIS_MNEMONIC_MOVSD:
    case ZYDIS_MNEMONIC_MOVUPS:
    case ZYDIS_MNEMONIC_MOVDQU: return kMoveVector;
    case ZYDIS_MNEMONIC_MOVAPS:
    case ZYDIS_MNEMONIC_MOVDQA: return kMoveAlignedVector;
    case ZYDIS_MNEMONIC_LEA: return kLoadAddress;
    case ZYDIS_MNEMONIC_ADD: return kAdd;
    case ZYDIS_MNEMONIC_SUB: return kSubtract;
    case ZYDIS_MNEMONIC_CMP: return kCompare;
    case ZYDIS_MNEMONIC_AND: return kAnd;
    case ZYDIS_MNEMONIC_OR: return kOr;
    case ZYDIS_MNEMONIC_XOR: return kXor;
    case ZYDIS_MNEMONIC_TEST: return kTest;
    case ZYDIS_MNEMONIC_INC: return kIncrement;
    case ZYDIS_MNEMONIC_DEC: return kDecrement;
    case ZYDIS_MNEMONIC_XCHG: return kExchange;
    case ZYDIS_MNEMONIC_XADD: return kExchangeAndAdd;
    case ZYDIS_MNEMONIC_CMPXCHG: return kCompareAndExchange;
    case ZYDIS_MNEMONIC_PUSH: return kPush;
    case ZYDIS_MNEMONIC_POP: return kPop;
    case ZYDIS_MNEMONIC_CALL: return kCall;
    case ZYDIS_MNEMONIC_RET: return kReturn;
    case ZYDIS_MNEMONIC_JMP: return kJump;
    default: break;
  }
  if (decoded.meta.category == ZYDIS_CATEGORY_SETCC) return kSetIf;
  // The others of this category, such as `loop`, have no condition in their opcode.
  const int row = decoded.opcode & 0xf0;
  return decoded.meta.category == ZYDIS_CATEGORY_COND_BR && (row == 0x70 || row == 0x80)
             ? kJumpIf
             : kUnsupported;
}

// Nothing unless `name` is a general register or its lowest part.
std::optional<uint8_t> dwarf_number_of(ZydisRegister name) {
  constexpr uint8_t kNumbers[] = {0, 2, 1, 3, 7, 6, 4, 5, 8, 9, 10, 11, 12, 13, 14, 15};
  const ZydisRegister whole = ZydisRegisterGetLargestEnclosing(ZYDIS_MACHINE_MODE_LONG_64, name);
  const bool is_high_byte = name >= ZYDIS_REGISTER_AH && name <= ZYDIS_REGISTER_BH;
  if (whole < ZYDIS_REGISTER_RAX || whole > ZYDIS_REGISTER_R15 || is_high_byte) return std::nullopt;
  return kNumbers[whole - ZYDIS_REGISTER_RAX];
}

// Also stores a constant or an address in `instruction`. Nothing if the operand is unsupported.
std::optional<EmulatedOperand> operand_to_emulate(const ZydisDecodedInstruction& decoded,
                                                  const ZydisDecodedOperand& operand,
                                                  EmulatedInstruction& instruction) {
  const auto bytes = static_cast<uint8_t>(operand.size / 8);
  if (operand.type == ZYDIS_OPERAND_TYPE_IMMEDIATE) {
    const auto& immediate = decoded.raw.imm[0];
    instruction.constant = sign_extended(immediate.value.u, immediate.size / 8) +
                           (immediate.is_relative != 0 ? instruction.next : 0);
    return EmulatedOperand{};
  }
  if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER) {
    const ZydisRegister name = operand.reg.value;
    if (name >= ZYDIS_REGISTER_XMM0 && name <= ZYDIS_REGISTER_XMM15) {
      return EmulatedOperand{EmulatedOperand::kVectorRegister, bytes,
                             static_cast<uint8_t>(name - ZYDIS_REGISTER_XMM0)};
    }
    const std::optional<uint8_t> number = dwarf_number_of(name);
    if (!number) return std::nullopt;
    return EmulatedOperand{EmulatedOperand::kRegister, bytes, *number};
  }
  if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY || operand.mem.segment == ZYDIS_REGISTER_GS)
    return std::nullopt;
  const ZydisDecodedOperandMem& memory = operand.mem;
  instruction.base = dwarf_number_of(memory.base);
  instruction.index = dwarf_number_of(memory.index);
  instruction.scale = memory.scale;
  instruction.is_thread_local =
      memory.segment == ZYDIS_REGISTER_FS && memory.type == ZYDIS_MEMOP_TYPE_MEM;
  instruction.displacement =
      memory.disp.value + (memory.base == ZYDIS_REGISTER_RIP ? instruction.next : 0);
  return EmulatedOperand{EmulatedOperand::kMemory, bytes};
}

bool is_supported_form(const ZydisDecodedInstruction& decoded,
                       const EmulatedInstruction& instruction) {
  using enum EmulatedInstruction::Operation;
  const auto has = [&](EmulatedOperand::Kind kind) {
    return instruction.operands[0].kind == kind || instruction.operands[1].kind == kind;
  };
  const bool is_near_and_wide = (decoded.attributes & ZYDIS_ATTRIB_HAS_OPERANDSIZE) == 0 &&
                                decoded.meta.branch_type != ZYDIS_BRANCH_TYPE_FAR;
  switch (instruction.operation) {
    case kMoveVector:
    case kMoveAlignedVector:
      return has(EmulatedOperand::kVectorRegister) && has(EmulatedOperand::kMemory);
    // Processors differ in how much the 16-bit form of movsxd reads.
    case kMoveSigned: return instruction.operands[0].bytes > instruction.operands[1].bytes;
    case kExchange:
    case kExchangeAndAdd:
    case kCompareAndExchange: return instruction.operands[0].kind == EmulatedOperand::kMemory;
    case kPop: return is_near_and_wide && !has(EmulatedOperand::kMemory);
    case kReturn: return is_near_and_wide && decoded.operand_count_visible == 0;
    case kPush:
    case kCall:
    case kJump:
    case kJumpIf: return is_near_and_wide;
    default: return true;
  }
}

// One execution of an instruction, on a copy of the thread's registers.
class Emulation {
 public:
  Emulation(const EmulatedInstruction& instruction, Tracee& tracee)
      : instruction_(instruction),
        first_(instruction.operands[0]),
        second_(instruction.operands[1]),
        tracee_(tracee),
        registers_(tracee.registers()),
        address_(operand_address()) {}

  bool run() {
    if ((registers_.flags() & (kTrap | kAlignmentCheck)) != 0) return false;
    set_flags(kResume, 0);
    registers_.set_instruction_pointer(instruction_.next);
    execute();
    if (!has_failed_) tracee_.change_registers() = registers_;
    return !has_failed_;
  }

 private:
  static constexpr uint64_t kCarry = 1 << 0;
  static constexpr uint64_t kParity = 1 << 2;
  static constexpr uint64_t kHalfCarry = 1 << 4;
  static constexpr uint64_t kZero = 1 << 6;
  static constexpr uint64_t kSign = 1 << 7;
  static constexpr uint64_t kTrap = 1 << 8;
  static constexpr uint64_t kOverflow = 1 << 11;
  static constexpr uint64_t kResume = 1 << 16;
  static constexpr uint64_t kAlignmentCheck = 1 << 18;
  static constexpr uint8_t kAccumulator = 0;
  static constexpr uint8_t kStackPointer = 7;
  static constexpr Address kEndOfUserMemory = Address{1} << 47;

  void execute() {
    using enum EmulatedInstruction::Operation;
    switch (instruction_.operation) {
      case kUnsupported: has_failed_ = true; break;
      case kNop: break;
      case kMove: set(first_, get(second_)); break;
      case kMoveSigned: set(first_, sign_extended(get(second_), second_.bytes)); break;
      case kMoveAlignedVector:
        has_failed_ = address_ % sizeof(arch::VectorRegister) != 0;
        [[fallthrough]];
      case kMoveVector: move_vector(); break;
      case kLoadAddress: set(first_, address_); break;
      case kAdd: set(first_, add(get(first_), get(second_))); break;
      case kSubtract: set(first_, subtract(get(first_), get(second_))); break;
      case kCompare: subtract(get(first_), get(second_)); break;
      case kAnd: set(first_, with_flags(get(first_) & get(second_), 0)); break;
      case kOr: set(first_, with_flags(get(first_) | get(second_), 0)); break;
      case kXor: set(first_, with_flags(get(first_) ^ get(second_), 0)); break;
      case kTest: with_flags(get(first_) & get(second_), 0); break;
      case kIncrement:
      case kDecrement:
        set(first_,
            instruction_.operation == kIncrement ? add(get(first_), 1) : subtract(get(first_), 1));
        set_flags(kCarry, tracee_.registers().flags());
        break;
      case kExchange:
      case kExchangeAndAdd: exchange(); break;
      case kCompareAndExchange: compare_and_exchange(); break;
      case kPush: push(get(first_)); break;
      case kPop: set(first_, pop()); break;
      case kCall:
        jump(get(first_));
        push(instruction_.next);
        break;
      case kReturn: jump(pop()); break;
      case kJump: jump(get(first_)); break;
      case kJumpIf: jump(meets_condition() ? get(first_) : instruction_.next); break;
      case kSetIf: set(first_, meets_condition() ? 1 : 0); break;
    }
  }

  Address operand_address() const {
    const auto value = [&](std::optional<uint8_t> number) {
      return number ? registers_.by_dwarf_number(*number) : 0;
    };
    return value(instruction_.base) + value(instruction_.index) * instruction_.scale +
           instruction_.displacement +
           (instruction_.is_thread_local ? registers_.thread_pointer() : 0);
  }

  void read(Address address, void* into, size_t bytes) {
    const std::string content = tracee_.read_available(address, bytes);
    has_failed_ |= content.size() != bytes;
    std::memcpy(into, content.data(), content.size());
  }

  void write(Address address, const void* from, size_t bytes) {
    has_failed_ |= address % kPageBytes + bytes > kPageBytes;
    if (has_failed_) return;
    try {
      tracee_.write(address, {static_cast<const char*>(from), bytes});
    } catch (const CallError&) {
      has_failed_ = true;
    }
  }

  uint64_t get(const EmulatedOperand& operand) {
    CHECK(operand.kind != EmulatedOperand::kVectorRegister && operand.bytes <= sizeof(uint64_t));
    if (operand.kind == EmulatedOperand::kConstant) return instruction_.constant;
    if (operand.kind == EmulatedOperand::kRegister)
      return low_bytes(registers_.by_dwarf_number(operand.number), operand.bytes);
    uint64_t value = 0;
    read(address_, &value, operand.bytes);
    return value;
  }

  void set(const EmulatedOperand& operand, uint64_t value) {
    if (operand.kind == EmulatedOperand::kMemory) return write(address_, &value, operand.bytes);
    CHECK(operand.kind == EmulatedOperand::kRegister);
    // A write of 32 bits clears the rest of the register, and a shorter one keeps it.
    const uint64_t old = operand.bytes < 4 ? registers_.by_dwarf_number(operand.number) : 0;
    registers_.set_by_dwarf_number(operand.number, old ^ low_bytes(old ^ value, operand.bytes));
  }

  void set_flags(uint64_t mask, uint64_t values) {
    registers_.set_flags((registers_.flags() & ~mask) | (values & mask));
  }

  // Sets the status flags, and returns `result`. `carries` has the carry out of each bit.
  uint64_t with_flags(uint64_t result, uint64_t carries) {
    const auto bit = [](uint64_t value, int position) { return (value >> position & 1) != 0; };
    const auto flag = [](uint64_t mask, bool is_set) { return is_set ? mask : 0; };
    const int top = 8 * first_.bytes - 1;
    set_flags(kCarry | kParity | kHalfCarry | kZero | kSign | kOverflow,
              flag(kCarry, bit(carries, top)) |
                  flag(kParity, std::popcount(low_bytes(result, 1)) % 2 == 0) |
                  flag(kHalfCarry, bit(carries, 3)) |
                  flag(kZero, low_bytes(result, first_.bytes) == 0) |
                  flag(kSign, bit(result, top)) |
                  flag(kOverflow, bit(carries, top) != bit(carries, top - 1)));
    return result;
  }

  uint64_t add(uint64_t a, uint64_t b) { return with_flags(a + b, (a & b) | ((a | b) & ~(a + b))); }
  uint64_t subtract(uint64_t a, uint64_t b) {
    return with_flags(a - b, (~a & b) | ((~a | b) & (a - b)));
  }

  // The conditions come in pairs, of which the second negates the first.
  bool meets_condition() const {
    const auto has = [&](uint64_t mask) { return (registers_.flags() & mask) != 0; };
    const bool is_less = has(kSign) != has(kOverflow);
    const bool holds[] = {has(kOverflow), has(kCarry),  has(kZero), has(kCarry | kZero),
                          has(kSign),     has(kParity), is_less,    is_less || has(kZero)};
    return holds[instruction_.condition / 2] == (instruction_.condition % 2 == 0);
  }

  void exchange() {
    const uint64_t old = get(first_);
    const uint64_t value = get(second_);
    set(first_, instruction_.operation == EmulatedOperation::kExchange ? value : add(old, value));
    set(second_, old);
  }

  // The processor also writes if the comparison fails, so read-only memory always faults.
  void compare_and_exchange() {
    const EmulatedOperand expected{EmulatedOperand::kRegister, first_.bytes, kAccumulator};
    const uint64_t old = get(first_);
    const bool is_equal = subtract(get(expected), old) == 0;
    set(first_, is_equal ? get(second_) : old);
    if (!is_equal) set(expected, old);
  }

  void move_vector() {
    if (first_.kind == EmulatedOperand::kMemory) {
      const arch::VectorRegister value = arch::vector_register(tracee_.id(), second_.number);
      return write(address_, value.data(), first_.bytes);
    }
    arch::VectorRegister value{};  // a shorter load clears the rest
    read(address_, value.data(), second_.bytes);
    has_failed_ = has_failed_ || !arch::set_vector_register(tracee_.id(), first_.number, value);
  }

  void push(uint64_t value) {
    const Address top = registers_.stack_pointer() - sizeof(value);
    write(top, &value, sizeof(value));
    registers_.set_by_dwarf_number(kStackPointer, top);
  }

  uint64_t pop() {
    uint64_t value = 0;
    read(registers_.stack_pointer(), &value, sizeof(value));
    registers_.set_by_dwarf_number(kStackPointer, registers_.stack_pointer() + sizeof(value));
    return value;
  }

  // If the target is no valid address, the jump itself faults.
  void jump(Address target) {
    has_failed_ |= target >= kEndOfUserMemory;
    registers_.set_instruction_pointer(target);
  }

  const EmulatedInstruction& instruction_;
  const EmulatedOperand& first_;
  const EmulatedOperand& second_;
  Tracee& tracee_;
  Registers registers_;
  const Address address_;  // of the memory operand
  bool has_failed_ = false;
};

}  // namespace

EmulatedInstruction decode_for_emulation(std::string_view bytes, Address address) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  ZydisDecodedInstruction decoded;
  std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT> operands{};
  const ZyanStatus status =
      ZydisDecoderDecodeFull(&decoder, bytes.data(), bytes.size(), &decoded, operands.data());
  if (!ZYAN_SUCCESS(status) || decoded.encoding != ZYDIS_INSTRUCTION_ENCODING_LEGACY ||
      decoded.address_width != 64)
    return {};
  EmulatedInstruction instruction{.operation = operation_to_emulate(decoded),
                                  .condition = static_cast<uint8_t>(decoded.opcode & 0xf),
                                  .next = address + decoded.length};
  if (instruction.operation == EmulatedOperation::kUnsupported ||
      instruction.operation == EmulatedOperation::kNop)
    return instruction;
  CHECK(decoded.operand_count_visible <= instruction.operands.size());
  for (size_t i = 0; i < decoded.operand_count_visible; ++i) {
    const auto operand = operand_to_emulate(decoded, operands[i], instruction);
    if (!operand) return {};
    instruction.operands[i] = *operand;
  }
  return is_supported_form(decoded, instruction) ? instruction : EmulatedInstruction{};
}

bool emulate(const EmulatedInstruction& instruction, Tracee& tracee) {
  CHECK(!tracee.is_running());
  return Emulation(instruction, tracee).run();
}

}  // namespace seedbed::guest
