#include "sim/os/supervisor/code/unwinder.h"

#include <dwarf.h>

#include <cstdlib>
#include <span>

#include "sim/core/check.h"
#include "sim/os/supervisor/code/byte_reader.h"

namespace seedbed::guest::code {
namespace {

// 0 if the memory is not accessible.
uint64_t word_in(const Tracee& tracee, Address address) {
  return value_at<uint64_t>(tracee.read_available(address, sizeof(uint64_t)));
}

// Evaluates the expressions that compilers and signal trampolines use. Others give 0.
struct RuleEvaluator {
  const FrameState& state;
  const Tracee& tracee;
  uint64_t cfa = 0;  // the canonical frame address: the caller's stack pointer

  uint64_t register_value(uint64_t number) const {
    return number < state.registers.size() ? state.registers[number] : 0;
  }

  uint64_t value_of(std::span<const Dwarf_Op> rule) const {
    uint64_t value = 0;
    for (const Dwarf_Op& op : rule) {
      switch (op.atom) {
        case DW_OP_call_frame_cfa: value = cfa; break;
        case DW_OP_plus_uconst: value += op.number; break;
        case DW_OP_deref: value = word_in(tracee, value); break;
        case DW_OP_regx: value = register_value(op.number); break;
        case DW_OP_bregx: value = register_value(op.number) + op.number2; break;
        case DW_OP_stack_value: break;
        default:
          if (op.atom < DW_OP_breg0 || op.atom > DW_OP_breg31) return 0;
          value = register_value(op.atom - DW_OP_breg0) + op.number;
      }
    }
    return value;
  }

  uint64_t saved_register(std::span<const Dwarf_Op> rule) const {
    CHECK(!rule.empty());
    const bool is_value = rule.back().atom == DW_OP_stack_value || rule.back().atom == DW_OP_regx;
    return is_value ? value_of(rule) : word_in(tracee, value_of(rule));
  }
};

std::optional<FrameState> caller_by_rules(Dwarf_Frame* rules, const FrameState& state,
                                          const Tracee& tracee) {
  Dwarf_Op* rule = nullptr;
  size_t length = 0;
  if (dwarf_frame_cfa(rules, &rule, &length) != 0) return std::nullopt;
  RuleEvaluator evaluator{state, tracee};
  evaluator.cfa = evaluator.value_of({rule, length});
  bool is_signal_frame = false;
  dwarf_frame_info(rules, nullptr, nullptr, &is_signal_frame);
  FrameState caller{.registers = state.registers, .is_in_call = !is_signal_frame};
  caller.registers[FrameState::kStackPointer] = evaluator.cfa;
  caller.registers[FrameState::kProgramCounter] = 0;
  for (int number = 0; number < std::ssize(caller.registers); ++number) {
    Dwarf_Op room[3];
    if (dwarf_frame_register(rules, number, room, &rule, &length) == 0 && length > 0)
      caller.registers[number] = evaluator.saved_register({rule, length});
  }
  return caller;
}

// These functions begin a stack, or switch to another one.
bool ends_go_stack(std::string_view name) {
  constexpr std::string_view kNames[] = {"runtime.goexit",
                                         "runtime.mstart",
                                         "runtime.rt0_go",
                                         "runtime.mcall",
                                         "runtime.morestack",
                                         "runtime.systemstack",
                                         "runtime.asmcgocall",
                                         "runtime.cgocallback",
                                         "runtime.clone",
                                         "runtime.nanotime1",
                                         "time.now"};
  return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

}  // namespace

FrameState caller_by_frame_size(FrameState state, uint64_t frame_size, const Tracee& tracee) {
  const Address slot = state.registers[FrameState::kStackPointer] + frame_size;
  if (frame_size > 0) state.registers[FrameState::kFramePointer] = word_in(tracee, slot - 8);
  state.registers[FrameState::kProgramCounter] = word_in(tracee, slot);
  state.registers[FrameState::kStackPointer] = slot + 8;
  state.is_in_call = true;
  return state;
}

std::optional<FrameState> caller_by_frame_pointer(const FrameState& state, const Tracee& tracee) {
  constexpr uint64_t kMaxFrameBytes = 1 << 20;
  const uint64_t locals =
      state.registers[FrameState::kFramePointer] - state.registers[FrameState::kStackPointer];
  if (locals > kMaxFrameBytes) return std::nullopt;
  return caller_by_frame_size(state, locals + 8, tracee);
}

Unwinder::Unwinder(const ElfFile& file, const GoTable& go)
    : go_(go), cfi_(dwarf_getcfi_elf(file.handle()), dwarf_cfi_end) {}

std::optional<FrameState> Unwinder::caller_of(const FrameState& state, uint64_t address,
                                              const Tracee& tracee) const {
  if (const GoFunction* function = find_range(go_.functions(), address)) {
    const int frame_size = go_.frame_size_at(*function, address);
    if (frame_size < 0 || ends_go_stack(go_.name_of(*function))) return std::nullopt;
    return caller_by_frame_size(state, frame_size, tracee);
  }
  Dwarf_Frame* rules = nullptr;
  if (dwarf_cfi_addrframe(cfi_.get(), address, &rules) != 0)
    return caller_by_frame_pointer(state, tracee);
  const std::unique_ptr<Dwarf_Frame, void (*)(void*)> owner(rules, std::free);
  return caller_by_rules(rules, state, tracee);
}

}  // namespace seedbed::guest::code
