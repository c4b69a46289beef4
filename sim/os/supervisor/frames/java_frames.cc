#include "sim/os/supervisor/frames/java_frames.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/hash.h"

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

// The interpreter saves its position in the frame before each call or monitor, and reads it back
// afterwards. So two registers watch that slot in the user's innermost frames, and the other two
// watch the interpreter's entries for new frames.
class JavaCallFollower final : public LineFollower {
 public:
  explicit JavaCallFollower(std::shared_ptr<const HotSpotLayout> layout)
      : layout_(std::move(layout)) {}

  Step begin_stretch(const Tracee& tracee) override {
    constexpr size_t kMaxDepth = 64;
    const HotSpot jvm(*layout_, tracee);
    if (entries_.empty()) entries_ = entries_of_interpreter(jvm);
    frames_ = java_stack_of(jvm, tracee.registers(), kMaxDepth);
    std::erase_if(frames_,
                  [&](const auto& one) { return one.frame == 0 || !is_users(jvm, one.method); });
    entered_ = 0;
    return {watched()};
  }

  Step at_trap(const Tracee& tracee) override {
    const HotSpot jvm(*layout_, tracee);
    const Registers& registers = tracee.registers();
    if (std::ranges::count(entries_, registers.instruction_pointer()) > 0) {
      const Address method = method_register(registers);
      if (is_users(jvm, method)) entered_ = jvm.bytecodes_of(method).begin;
      if (!frames_.empty()) ++calls_below_[frames_.front().frame];
      return {watched()};
    }
    const auto method_in = [&](Address frame) { return jvm.memory.word(frame + kMethodSlot * 8); };
    std::erase_if(frames_, [&](const JavaActivation& one) {
      return one.frame < registers.stack_pointer() || method_in(one.frame) != one.method;
    });
    const Address frame = registers.by_dwarf_number(kJavaFramePointer);
    const Address position = bytecode_register(registers);
    if (!jvm.interpreter().contains(registers.instruction_pointer()) ||
        !jvm.bytecodes_of(method_in(frame)).contains(position) || !is_users(jvm, method_in(frame)))
      return {watched()};
    if (position == entered_) entered_ = 0;
    calls_below_.erase(frame);
    std::erase_if(frames_, [&](const JavaActivation& one) { return one.frame <= frame; });
    frames_.insert(frames_.begin(), {.method = method_in(frame), .frame = frame});
    return {watched(), scramble(position), frame};
  }

 private:
  // A call into the JDK that makes more is rarely on its way back to the user's code. As a rule it
  // initializes classes, and each of its calls would cost a trap.
  static constexpr uint32_t kMaxFollowedCallsOfLibrary = 2000;

  bool is_users(const HotSpot& jvm, Address method) {
    const auto [entry, is_new] = is_users_.try_emplace(method);
    if (is_new) entry->second = !jvm.is_library(jvm.class_of(method));
    return entry->second;
  }

  std::vector<Watchpoint> watched() const {
    std::vector<Watchpoint> points;
    const auto calls = calls_below_.find(frames_.empty() ? 0 : frames_.front().frame);
    if (calls == calls_below_.end() || calls->second < kMaxFollowedCallsOfLibrary) {
      for (const Address entry : entries_) points.push_back({entry});
    }
    if (entered_ != 0) points.push_back({entered_, true});
    for (const JavaActivation& one : frames_)
      points.push_back({one.frame + kBytecodeSlot * 8, true});
    points.resize(std::min(points.size(), arch::kDebugRegisters));
    return points;
  }

  std::shared_ptr<const HotSpotLayout> layout_;
  std::vector<Address> entries_;
  std::map<Address, uint32_t> calls_below_;  // by frame, since the user's code has run in it
  std::map<Address, bool> is_users_;         // by method
  std::vector<JavaActivation> frames_;       // the user's interpreted ones, the innermost first
  Address entered_ = 0;                      // the first bytecode of a method that has no frame yet
};

}  // namespace

// Ordinary methods enter like Thread.run, and synchronized ones like Thread.setName.
std::vector<Address> entries_of_interpreter(const HotSpot& jvm) {
  const Address type =
      jvm.field(0, "vmClasses::_klasses[static_cast<int>(vmClassID::Thread_klass_knum)]");
  std::vector<Address> entries;
  for (const Address method : jvm.methods_of(type)) {
    const std::string name = jvm.name_of(method);
    if (name == "run" || name == "setName")
      entries.push_back(jvm.field(method, "Method::_i2i_entry"));
  }
  return entries;
}

std::unique_ptr<LineFollower> follow_java_calls(std::shared_ptr<const HotSpotLayout> layout) {
  return std::make_unique<JavaCallFollower>(std::move(layout));
}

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
      stack.push_back(
          {slot(kMethodSlot), 0, is_current ? current : slot(kBytecodeSlot), state.frame});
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
  for (const auto& [method, blob, position, pointer] : java_stack_of(jvm, registers, max_depth)) {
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
