// The Java calls of a stopped thread, whether it is in Java code, in the JVM or in a system call.
//
//   for (const ScriptFrame& frame : java_frames_of(jvm, tracee.registers(), 16)) ...
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "sim/os/supervisor/frames/hotspot.h"
#include "sim/os/supervisor/frames/line_follower.h"

namespace seedbed::guest {

// One frame on the stack. If it is compiled, it also stands for the calls that are inlined.
struct JavaActivation {
  Address method = 0;
  Address blob = 0;      // 0 if the method is interpreted
  Address position = 0;  // of the current bytecode, or of the next instruction in the blob
  Address frame = 0;     // its frame pointer, if it is interpreted
};

// In both, the innermost call comes first, and the stack ends where it cannot be unwound.
std::vector<JavaActivation> java_stack_of(const HotSpot& jvm, const Registers& registers,
                                          size_t max_depth);
std::vector<ScriptFrame> java_frames_of(const HotSpot& jvm, const Registers& registers,
                                        size_t max_depth);

// Where the interpreter enters methods.
std::vector<Address> entries_of_interpreter(const HotSpot& jvm);

// Its lines are the beginnings of the user's interpreted methods, and their calls and monitors.
std::unique_ptr<LineFollower> follow_java_calls(std::shared_ptr<const HotSpotLayout> layout);

// In the interpreter: the address of the current bytecode; at a method's entry, that method.
inline Address bytecode_register(const Registers& registers) {
  return registers.by_dwarf_number(13);
}
inline Address method_register(const Registers& registers) { return registers.by_dwarf_number(3); }

}  // namespace seedbed::guest
