// PythonReader: reads the threads, frames and code objects of a stopped CPython 3.9 to 3.15.
//
//   const PythonReader reader{memory, *python_layout(memory, python)};
//   const Address code = reader.code_of(reader.innermost_frame(state));
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/frames/process_memory.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

// The offsets of the fields in one version of CPython.
struct PythonLayout {
  int minor_version = 0;
  uint64_t first_interpreter = 0;  // in _PyRuntimeState
  uint64_t next_interpreter = 0;   // in PyInterpreterState
  uint64_t first_thread = 0;
  uint64_t next_thread = 0;  // in PyThreadState
  uint64_t thread_id = 0;
  uint64_t frame = 0;   // in 3.11 and 3.12, the _PyCFrame that points to it
  uint64_t caller = 0;  // in a frame
  uint64_t code = 0;
  uint64_t instruction = 0;  // an index before 3.11, and later a pointer
  uint64_t file = 0;         // in PyCodeObject
  uint64_t name = 0;
  uint64_t line_table = 0;
  uint64_t first_line = 0;
  uint64_t bytecodes = 0;
};

inline constexpr uint64_t kPyObjectType = 8;  // the position of the type in every object

// These take a frame in the file that holds CPython. The version is 0 before 3.9.
int python_minor_version(const ProcessMemory& memory, const Frame& python);
std::optional<PythonLayout> python_layout(const ProcessMemory& memory, const Frame& python);
bool is_free_threaded(const ProcessMemory& memory, const Frame& python);

// The CPython of a known version that a process has loaded.
struct LoadedPython {
  static std::optional<LoadedPython> of(const Tracee& tracee);

  PythonLayout layout;
  Address runtime = 0;
  Address code_type = 0;
};

struct PythonReader {
  // Empty unless the string is compact, as those of the compiler are.
  std::string string(Address object) const;
  // The PyThreadState of the thread whose pthread_self() is `id`; 0 if it has none.
  Address state_of_thread(Address runtime, Address id) const;
  // The address of the pointer to the innermost frame of a PyThreadState.
  Address frame_slot(Address state) const;
  // CPython accesses these addresses at each call and return of that thread.
  std::vector<Watchpoint> watchpoints_of_calls(Address state) const;
  Address innermost_frame(Address state) const {
    return state == 0 ? 0 : memory.word(frame_slot(state));
  }
  // The lowest bits of the pointer are a tag from 3.14 on.
  Address code_of(Address frame) const { return memory.word(frame + layout.code) & ~Address{3}; }
  Address first_instruction_of(Address code) const;
  int line(Address frame, Address code) const;

  const ProcessMemory& memory;
  PythonLayout layout;
};

}  // namespace seedbed::guest
