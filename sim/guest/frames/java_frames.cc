#include "sim/guest/frames/java_frames.h"

namespace seedbed::guest {
namespace {

constexpr uint32_t kMaxJavaThreads = 10'000;
constexpr size_t kJavaFramePointer = 6;  // in DWARF

// Words relative to a frame pointer, as in HotSpot's frame_x86.hpp.
enum JavaSlot : int8_t {
  kReturnAddressSlot = 1,
  kCallersStackSlot = -1,
  kMethodSlot = -3,
  kCallWrapperSlot = -6,  // where the JVM has called Java code
  kBytecodeSlot = -8,
};

struct JavaFrameState {
  Address instruction = 0;
  Address stack = 0;
  Address frame = 0;
};

// An anchor records where a thread has left Java code.
JavaFrameState state_at_anchor(const HotSpot& jvm, Address anchor) {
  const Address stack = jvm.field(anchor, "JavaFrameAnchor::_last_Java_sp");
  if (stack == 0) return {};
  const Address instruction = jvm.field(anchor, "JavaFrameAnchor::_last_Java_pc");
  return {instruction != 0 ? instruction : jvm.memory.word(stack - sizeof(Address)), stack,
          jvm.field(anchor, "JavaFrameAnchor::_last_Java_fp")};
}

JavaFrameState last_java_state(const HotSpot& jvm, Address stack_pointer) {
  const Address list = jvm.field(0, "ThreadsSMRSupport::_java_thread_list");
  const Address threads = jvm.field(list, "ThreadsList::_threads");
  const auto count = std::min(jvm.field<uint32_t>(list, "ThreadsList::_length"), kMaxJavaThreads);
  for (uint32_t i = count; i-- > 0;) {
    const Address thread = jvm.memory.word(threads + i * sizeof(Address));
    if (jvm.field(thread, "JavaThread::_stack_base") - stack_pointer <
        jvm.field(thread, "JavaThread::_stack_size"))
      return state_at_anchor(jvm, thread + jvm.number("JavaThread::_anchor"));
  }
  return {};
}

}  // namespace

std::vector<JavaActivation> java_stack_of(const HotSpot& jvm, const Registers& registers,
                                          size_t max_depth) {
  JavaFrameState state{registers.instruction_pointer(), registers.stack_pointer(),
                       registers.by_dwarf_number(kJavaFramePointer)};
  const bool is_in_java = jvm.blob_at(state.instruction) != 0;
  if (!is_in_java) state = last_java_state(jvm, state.stack);
  const auto slot = [&](JavaSlot index) { return jvm.memory.word(state.frame + index * 8); };
  const code::AddressRange interpreter = jvm.interpreter();
  std::vector<JavaActivation> stack;
  for (size_t depth = 0; depth < max_depth && state.stack != 0; ++depth) {
    if (state.instruction == jvm.field(0, "StubRoutines::_call_stub_return_address")) {
      state = state_at_anchor(jvm, slot(kCallWrapperSlot) + jvm.number("JavaCallWrapper::_anchor"));
    } else if (interpreter.contains(state.instruction)) {
      // The interpreter saves its register only for calls.
      const Address current = bytecode_register(registers);
      const bool is_current =
          is_in_java && depth == 0 && jvm.bytecodes_of(slot(kMethodSlot)).contains(current);
      stack.push_back({slot(kMethodSlot), 0, is_current ? current : slot(kBytecodeSlot)});
      state = {slot(kReturnAddressSlot), slot(kCallersStackSlot), jvm.memory.word(state.frame)};
    } else {
      const Address blob = jvm.blob_at(state.instruction);
      const auto words = jvm.field<int32_t>(blob, "CodeBlob::_frame_size");
      if (blob == 0 || words <= 0) break;
      if (const Address method = jvm.method_of(blob))
        stack.push_back({method, blob, state.instruction});
      const Address end = state.stack + words * sizeof(Address);
      state = {jvm.memory.word(end - 8), end, jvm.memory.word(end - 16)};
    }
  }
  return stack;
}

std::vector<ScriptFrame> java_frames_of(const HotSpot& jvm, const Registers& registers,
                                        size_t max_depth) {
  std::vector<ScriptFrame> frames;
  for (const auto& [method, blob, position] : java_stack_of(jvm, registers, max_depth)) {
    if (blob != 0) {
      for (ScriptFrame& frame : jvm.frames_at(blob, position)) frames.push_back(std::move(frame));
      continue;
    }
    const code::AddressRange bytecodes = jvm.bytecodes_of(method);
    frames.push_back(jvm.frame_at(method, bytecodes.contains(position)
                                              ? static_cast<int64_t>(position - bytecodes.begin)
                                              : -1));
  }
  // The classes that the JVM generates have no source.
  std::erase_if(frames, [](const auto& frame) { return frame.is_library && frame.file.empty(); });
  return frames;
}

}  // namespace seedbed::guest
