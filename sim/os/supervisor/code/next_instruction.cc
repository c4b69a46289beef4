#include "sim/os/supervisor/code/next_instruction.h"

#include <Zydis/Zydis.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <span>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {
namespace {

// Nothing unless `name` is a general register or a part of one.
std::optional<uint64_t> general_register(const Registers& registers, ZydisRegister name) {
  constexpr size_t kDwarfNumbers[] = {0, 2, 1, 3, 7, 6, 4, 5, 8, 9, 10, 11, 12, 13, 14, 15};
  const ZydisRegister whole = ZydisRegisterGetLargestEnclosing(ZYDIS_MACHINE_MODE_LONG_64, name);
  if (whole < ZYDIS_REGISTER_RAX || whole > ZYDIS_REGISTER_R15) return std::nullopt;
  return registers.by_dwarf_number(kDwarfNumbers[whole - ZYDIS_REGISTER_RAX]);
}

Address effective_address(const Registers& registers, const ZydisDecodedInstruction& decoded,
                          const ZydisDecodedOperandMem& memory) {
  const Address base = memory.base == ZYDIS_REGISTER_RIP
                           ? registers.instruction_pointer() + decoded.length
                           : general_register(registers, memory.base).value_or(0);
  return base + general_register(registers, memory.index).value_or(0) * memory.scale +
         memory.disp.value + (memory.segment == ZYDIS_REGISTER_FS ? registers.thread_pointer() : 0);
}

void add_operand(const Tracee& tracee, const ZydisDecodedInstruction& decoded,
                 const ZydisDecodedOperand& operand, NextInstruction& next) {
  const Registers& registers = tracee.registers();
  const bool is_read = (operand.actions & ZYDIS_OPERAND_ACTION_MASK_READ) != 0;
  if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER && is_read && next.sets_flags &&
      operand.reg.value != ZYDIS_REGISTER_RFLAGS) {
    const std::optional<uint64_t> value = general_register(registers, operand.reg.value);
    next.register_values =
        mix(next.register_values, value ? *value : arch::hash_vector_registers(tracee.id()));
  }
  if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY || operand.mem.type != ZYDIS_MEMOP_TYPE_MEM) return;
  const Address address = effective_address(registers, decoded, operand.mem);
  next.addresses = mix(next.addresses, address);
  next.is_atomic |= decoded.mnemonic == ZYDIS_MNEMONIC_XCHG;
  next.reads_memory |= operand.actions == ZYDIS_OPERAND_ACTION_READ &&
                       operand.visibility != ZYDIS_OPERAND_VISIBILITY_HIDDEN;
  if (is_read) {
    next.inputs.push_back({address, operand.size / 8U});
    next.memory_values =
        quick_hash(tracee.read_available(address, operand.size / 8), next.memory_values);
  }
}

// A step over pushf leaves the trap flag on the stack, and a later popf would raise SIGTRAP.
void clear_pushed_trap_flag(const Tracee& tracee, const Registers& before) {
  constexpr uint16_t kTrapFlag = 0x100;
  const Address top = tracee.registers().stack_pointer();
  if (top + sizeof(Address) != before.stack_pointer() ||
      tracee.read_available(before.instruction_pointer(), 1) != "\x9c")
    return;
  uint16_t flags = 0;
  tracee.read(top, &flags, sizeof(flags));
  flags &= ~kTrapFlag;
  tracee.write(top, {reinterpret_cast<const char*>(&flags), sizeof(flags)});
}

}  // namespace

NextInstruction next_instruction(const Tracee& tracee) {
  CHECK(!tracee.is_running());
  const std::string code =
      tracee.read_available(tracee.registers().instruction_pointer(), ZYDIS_MAX_INSTRUCTION_LENGTH);
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  ZydisDecodedInstruction decoded;
  std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT> operands{};
  const ZyanStatus status =
      ZydisDecoderDecodeFull(&decoder, code.data(), code.size(), &decoded, operands.data());
  if (!ZYAN_SUCCESS(status)) return {};
  const MemoryRange own_bytes{tracee.registers().instruction_pointer(), decoded.length};
  if (decoded.mnemonic == ZYDIS_MNEMONIC_NOP) return {.inputs = {own_bytes}};
  NextInstruction next{.is_atomic = (decoded.attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0,
                       .is_pause = decoded.mnemonic == ZYDIS_MNEMONIC_PAUSE,
                       .inputs = {own_bytes}};
  if (const ZydisAccessedFlags* const flags = decoded.cpu_flags) {
    next.sets_flags = flags->modified != 0;
    next.tests_flags = (flags->tested & ~ZYDIS_CPUFLAG_OF) != 0;
  }
  for (const ZydisDecodedOperand& operand : std::span(operands).first(decoded.operand_count))
    add_operand(tracee, decoded, operand, next);
  return next;
}

std::optional<Stop> step_once(Tracee& tracee) {
  CHECK(!tracee.is_running());
  const Registers before = tracee.registers();
  for (;;) {
    tracee.step_instruction();
    const Stop stop = tracee.wait_for_stop();
    if (stop.kind == Stop::kEnded) return stop;
    // After a step over popf, the kernel takes its own trap flag for the program's.
    if (tracee.registers().has_trap_flag()) tracee.change_registers().clear_trap_flag();
    if (stop.kind == Stop::kInterrupted) continue;
    if (stop.kind != Stop::kSignal || stop.value != SIGTRAP) return stop;
    const int cause = tracee.signal_info().si_code;
    if (cause != TRAP_TRACE && cause != TRAP_BRKPT) return stop;
    clear_pushed_trap_flag(tracee, before);
    if (cause != TRAP_TRACE || !arch::has_stepped_on_watched_data(tracee.id())) return std::nullopt;
    // Real time decides when the search for spin loops steps, so a step must hide no watchpoint.
    siginfo_t info = tracee.signal_info();
    info.si_code = kTrapOfDebugRegister;
    tracee.set_signal_info(info);
    return stop;
  }
}

}  // namespace seedbed::guest
