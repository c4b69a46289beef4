#include "sim/os/supervisor/code/instruction.h"

#include <Zydis/Zydis.h>

#include "sim/core/check.h"

namespace seedbed::guest::code {
namespace {

Instruction::Flow flow_of(const ZydisDecodedInstruction& decoded) {
  using Flow = Instruction::Flow;
  switch (decoded.mnemonic) {
    case ZYDIS_MNEMONIC_JMP: return Flow::kJump;
    case ZYDIS_MNEMONIC_CALL: return Flow::kCall;
    case ZYDIS_MNEMONIC_INT:
    case ZYDIS_MNEMONIC_INT3:
    case ZYDIS_MNEMONIC_SYSCALL: return Flow::kTrap;
    case ZYDIS_MNEMONIC_RET:
    case ZYDIS_MNEMONIC_HLT:
    case ZYDIS_MNEMONIC_UD0:
    case ZYDIS_MNEMONIC_UD1:
    case ZYDIS_MNEMONIC_UD2: return Flow::kStop;
    default: return decoded.raw.imm[0].is_relative ? Flow::kBranch : Flow::kNext;
  }
}

bool is_plausible(const ZydisDecodedInstruction& decoded) {
  switch (decoded.mnemonic) {
    case ZYDIS_MNEMONIC_HLT: return true;
    case ZYDIS_MNEMONIC_CLI:
    case ZYDIS_MNEMONIC_STI:
    case ZYDIS_MNEMONIC_ENTER:
    case ZYDIS_MNEMONIC_INT1:
    case ZYDIS_MNEMONIC_IRET:
    case ZYDIS_MNEMONIC_IRETD:
    case ZYDIS_MNEMONIC_IRETQ:
    case ZYDIS_MNEMONIC_SYSENTER:
    case ZYDIS_MNEMONIC_XLAT: return false;
    default:
      return (decoded.attributes & ZYDIS_ATTRIB_IS_PRIVILEGED) == 0 &&
             decoded.meta.branch_type != ZYDIS_BRANCH_TYPE_FAR &&
             decoded.meta.category != ZYDIS_CATEGORY_IO &&
             decoded.meta.category != ZYDIS_CATEGORY_IOSTRINGOP;
  }
}

bool may_stall(const ZydisDecodedInstruction& decoded) {
  constexpr auto kRepeats = ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE;
  switch (decoded.mnemonic) {
    case ZYDIS_MNEMONIC_PUSHF:
    case ZYDIS_MNEMONIC_PUSHFQ:
    case ZYDIS_MNEMONIC_POPF:
    case ZYDIS_MNEMONIC_POPFQ:
    case ZYDIS_MNEMONIC_CPUID:
    case ZYDIS_MNEMONIC_RDTSC:
    case ZYDIS_MNEMONIC_RDTSCP:
    case ZYDIS_MNEMONIC_HLT:
    case ZYDIS_MNEMONIC_UD0:
    case ZYDIS_MNEMONIC_UD1:
    case ZYDIS_MNEMONIC_UD2: return false;
    default: return (decoded.attributes & kRepeats) == 0;
  }
}

Instruction::Base base_of(const ZydisDecodedOperand& operand) {
  using Base = Instruction::Base;
  if (operand.mem.segment == ZYDIS_REGISTER_FS || operand.mem.segment == ZYDIS_REGISTER_GS)
    return Base::kThread;
  switch (operand.mem.base) {
    case ZYDIS_REGISTER_NONE: return Base::kZero;
    case ZYDIS_REGISTER_RIP: return Base::kRip;
    case ZYDIS_REGISTER_RSP: return Base::kRsp;
    case ZYDIS_REGISTER_RBP: return Base::kRbp;
    case ZYDIS_REGISTER_R14: return Base::kR14;
    default: return Base::kOther;
  }
}

void add_operands(const ZydisDecodedInstruction& decoded, const ZydisDecodedOperand* operands,
                  Instruction& instruction) {
  const ZydisDecodedOperand& first = operands[0];
  if (first.type == ZYDIS_OPERAND_TYPE_REGISTER && first.reg.value >= ZYDIS_REGISTER_RAX &&
      first.reg.value <= ZYDIS_REGISTER_R15)
    instruction.first_register = first.reg.value - ZYDIS_REGISTER_RAX;
  for (size_t i = 0; i < decoded.operand_count_visible; ++i) {
    const ZydisDecodedOperand& operand = operands[i];
    if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY) continue;
    instruction.base = base_of(operand);
    instruction.displacement = operand.mem.disp.value;
    instruction.accesses_memory = operand.mem.type != ZYDIS_MEMOP_TYPE_AGEN &&
                                  decoded.meta.category != ZYDIS_CATEGORY_PREFETCH &&
                                  decoded.meta.category != ZYDIS_CATEGORY_PREFETCHWT1;
    instruction.is_atomic = (decoded.attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0 ||
                            decoded.mnemonic == ZYDIS_MNEMONIC_XCHG;
  }
}

}  // namespace

Instruction decode_instruction(std::string_view bytes, uint64_t address) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  ZydisDecoderContext context;
  ZydisDecodedInstruction decoded;
  if (ZYAN_FAILED(
          ZydisDecoderDecodeInstruction(&decoder, &context, bytes.data(), bytes.size(), &decoded)))
    return {};
  CHECK(decoded.length > 0 && decoded.length <= bytes.size());
  const bool is_zeros = bytes[0] == 0 && bytes[1] == 0;
  const Instruction::Flow flow = flow_of(decoded);
  Instruction instruction{.length = decoded.length,
                          .is_plausible = !is_zeros && is_plausible(decoded),
                          .is_nop = decoded.mnemonic == ZYDIS_MNEMONIC_NOP,
                          .may_stall = flow != Instruction::Flow::kTrap && may_stall(decoded),
                          .flow = flow};
  const uint64_t next = address + decoded.length;
  const auto& immediate = decoded.raw.imm[0];
  if (immediate.is_relative) instruction.target = next + immediate.value.u;
  const bool copies =
      decoded.mnemonic == ZYDIS_MNEMONIC_MOV || decoded.mnemonic == ZYDIS_MNEMONIC_PUSH;
  if (copies && immediate.size >= 32) instruction.immediate = immediate.value.u;

  // Operands take long to decode. Only those in memory and those of indirect jumps matter.
  const bool operands_matter = (decoded.attributes & ZYDIS_ATTRIB_HAS_MODRM) != 0
                                   ? decoded.raw.modrm.mod != 3 || flow != Instruction::Flow::kNext
                                   : decoded.raw.disp.size != 0;
  ZydisDecodedOperand operands[ZYDIS_MAX_OPERAND_COUNT];
  if (operands_matter && !instruction.is_nop && decoded.operand_count_visible > 0 &&
      ZYAN_SUCCESS(ZydisDecoderDecodeOperands(&decoder, &context, &decoded, operands,
                                              decoded.operand_count_visible)))
    add_operands(decoded, operands, instruction);
  if (instruction.base == Instruction::Base::kRip) instruction.displacement += next;
  CHECK(instruction.first_register < 16);
  CHECK(!instruction.accesses_memory || instruction.base != Instruction::Base::kNoOperand);
  return instruction;
}

uint64_t decoder_version() { return ZydisGetVersion(); }

}  // namespace seedbed::guest::code
