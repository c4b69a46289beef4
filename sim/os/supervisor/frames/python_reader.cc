#include "sim/os/supervisor/frames/python_reader.h"

#include <algorithm>

#include "sim/core/code_points.h"
#include "sim/os/supervisor/frames/python_frames.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {
namespace {

// The rows have the order of the fields above. From 3.13 on, _PyRuntime begins with a list of the
// offsets, _Py_DebugOffsets, and a row has their positions in that list.
constexpr int kFirstPythonWithOffsets = 13;
constexpr PythonLayout kPythonLayouts[] = {
    {9, 32, 0, 8, 8, 176, 24, 24, 32, 104, 104, 112, 120, 40, 0},
    {10, 32, 0, 8, 8, 176, 24, 24, 32, 96, 104, 112, 120, 40, 0},
    {11, 40, 0, 16, 8, 152, 56, 48, 32, 56, 112, 128, 136, 72, 184},
    {12, 40, 0, 72, 8, 136, 56, 8, 0, 56, 112, 128, 136, 68, 192},
    {13, 40, 64, 72, 168, 192, 184, 232, 240, 248, 280, 296, 304, 312, 344},
    {14, 40, 64, 72, 192, 216, 208, 256, 264, 272, 320, 336, 344, 352, 384},
    {15, 40, 64, 72, 192, 240, 208, 320, 328, 336, 384, 400, 408, 416, 448}};
constexpr uint64_t kPositionOfFreeThreaded = 16;
constexpr uint64_t kPositionOfBytecodesObject = 48;  // in PyCodeObject, before 3.11

// Positions in the objects of the types `bytes` and `str`.
constexpr uint64_t kPyObjectLength = 16;
constexpr uint64_t kPyBytesContent = 32;
constexpr uint64_t kPyStringState = 32;

constexpr uint64_t kMaxPythonStringLength = 1024;
constexpr size_t kMaxPythonThreads = 20'000;

// These return the line of the instruction at the byte `offset`, or 0. A table has the lengths of
// ranges of instructions, and the changes of the line. See CPython's Objects/lnotab_notes.txt.
int line_in_table_of_pairs(std::string_view table, int line, int64_t offset, int minor_version) {
  constexpr int8_t kNoLine = -128;
  for (code::ByteReader reader(table); !reader.rest.empty();) {
    offset -= reader.read<uint8_t>();
    const auto change = reader.read<int8_t>();
    // In 3.9, a change applies after its range.
    if (minor_version == 9 && offset < 0) break;
    const bool has_line = minor_version == 9 || change != kNoLine;
    if (has_line) line += change;
    if (offset < 0) return has_line ? line : 0;
  }
  return line;
}

// From 3.11 on. See CPython's Objects/locations.md.
int line_in_table_of_locations(std::string_view table, int64_t line, int64_t offset) {
  enum Form : uint8_t { kSameLine = 10, kNoColumns = 13, kLong = 14, kNoLocation = 15 };
  for (code::ByteReader reader(table); !reader.rest.empty();) {
    const auto header = reader.read<uint8_t>();
    const int form = header >> 3 & 15;
    if (form == kNoColumns || form == kLong) {
      int64_t change = 0;
      for (int shift = 0, byte = 64; (byte & 64) != 0 && shift < 30; shift += 6) {
        byte = reader.read<uint8_t>();
        change |= int64_t{byte & 63} << shift;
      }
      line += (change & 1) != 0 ? -(change >> 1) : change >> 1;
    } else if (form > kSameLine && form < kNoColumns) {
      line += form - kSameLine;
    }
    offset -= 2 * ((header & 7) + 1);
    if (offset < 0) return form == kNoLocation ? 0 : static_cast<int>(line);
    // Only headers have the highest bit.
    while (!reader.rest.empty() && (reader.rest.front() & 128) == 0) reader.read<uint8_t>();
  }
  return 0;
}

}  // namespace

int python_minor_version(const ProcessMemory& memory, const Frame& python) {
  if (const Address version = exported_variable(python, "Py_Version"))
    return memory.value<uint8_t>(version + 2);
  if (exported_variable(python, "PyExc_EncodingWarning") != 0) return 10;
  return exported_variable(python, "Py_GenericAliasType") != 0 ? 9 : 0;
}

std::optional<PythonLayout> python_layout(const ProcessMemory& memory, const Frame& python) {
  const auto* const row = std::ranges::find(kPythonLayouts, python_minor_version(memory, python),
                                            &PythonLayout::minor_version);
  if (row == std::end(kPythonLayouts)) return std::nullopt;
  PythonLayout layout = *row;
  if (layout.minor_version < kFirstPythonWithOffsets) return layout;
  const Address offsets = exported_variable(python, "_PyRuntime");
  if (memory.bytes(offsets, 8) != "xdebugpy") return std::nullopt;
  for (uint64_t* const field :
       {&layout.first_interpreter, &layout.next_interpreter, &layout.first_thread,
        &layout.next_thread, &layout.thread_id, &layout.frame, &layout.caller, &layout.code,
        &layout.instruction, &layout.file, &layout.name, &layout.line_table, &layout.first_line,
        &layout.bytecodes})
    *field = memory.word(offsets + *field);
  return layout;
}

bool is_free_threaded(const ProcessMemory& memory, const Frame& python) {
  return python_minor_version(memory, python) >= kFirstPythonWithOffsets &&
         memory.word(exported_variable(python, "_PyRuntime") + kPositionOfFreeThreaded) != 0;
}

std::optional<LoadedPython> LoadedPython::of(const Tracee& tracee) {
  for (const CodeMapping& mapping : code_mappings_of(tracee.id())) {
    const Frame python{.path = mapping.path, .offset = mapping.offset, .address = mapping.begin};
    if (!is_in_python(python)) continue;
    if (const std::optional<PythonLayout> layout = python_layout(ProcessMemory(tracee), python)) {
      return LoadedPython{*layout, exported_variable(python, "_PyRuntime"),
                          exported_variable(python, "PyCode_Type")};
    }
  }
  return std::nullopt;
}

std::string PythonReader::string(Address object) const {
  const auto state = memory.value<uint8_t>(object + kPyStringState);
  const uint64_t width = state >> 2 & 7;
  const bool is_compact = (state & 32) != 0;
  const bool is_ascii = (state & 64) != 0;
  const uint64_t length = memory.word(object + kPyObjectLength);
  if (!is_compact || width > sizeof(uint32_t) || length > kMaxPythonStringLength) return "";
  const uint64_t header = layout.minor_version < 12 ? (is_ascii ? 48 : 72) : (is_ascii ? 40 : 56);
  const std::string units = memory.bytes(object + header, length * width);
  std::string text;
  for (size_t at = 0; at < units.size(); at += width) {
    const auto character = code::value_at<uint32_t>(units.substr(at, width).append(3, '\0'));
    // A surrogate stands for a byte of a file's name that is not UTF-8.
    if (character < ' ' || !append_utf8(text, character)) text += '?';
  }
  return text;
}

Address PythonReader::state_of_thread(Address runtime, Address id) const {
  size_t steps = 0;
  Address without_frame = 0;
  for (Address interpreter = memory.word(runtime + layout.first_interpreter);
       interpreter != 0 && ++steps < kMaxPythonThreads;
       interpreter = memory.word(interpreter + layout.next_interpreter)) {
    for (Address thread = memory.word(interpreter + layout.first_thread);
         thread != 0 && ++steps < kMaxPythonThreads;
         thread = memory.word(thread + layout.next_thread)) {
      if (memory.word(thread + layout.thread_id) != id) continue;
      // A thread that has yet to start has the id of its creator, and no frame.
      if (innermost_frame(thread) != 0) return thread;
      without_frame = thread;
    }
  }
  return without_frame;
}

Address PythonReader::frame_slot(Address state) const {
  const Address slot = state + layout.frame;
  if (layout.minor_version == 11) return memory.word(slot) + sizeof(Address);
  return layout.minor_version == 12 ? memory.word(slot) : slot;
}

int PythonReader::line(Address frame, Address code) const {
  const Address object = memory.word(code + layout.line_table);
  const std::string table =
      memory.bytes(object + kPyBytesContent, memory.word(object + kPyObjectLength));
  const auto first = memory.value<uint32_t>(code + layout.first_line) & 0xfffffff;
  if (layout.minor_version > 10) {
    const Address next = memory.word(frame + layout.instruction);
    return line_in_table_of_locations(table, first,
                                      static_cast<int32_t>(next - code - layout.bytecodes));
  }
  const int64_t index = memory.value<int32_t>(frame + layout.instruction);
  return line_in_table_of_pairs(table, static_cast<int>(first),
                                layout.minor_version == 9 ? index : 2 * index,
                                layout.minor_version);
}

std::vector<Watchpoint> PythonReader::watchpoints_of_calls(Address state) const {
  std::vector<Watchpoint> points{{state + layout.frame, true}};
  const Address slot = frame_slot(state);
  // A thread that has ended leaves anything here, and Linux refuses to watch its own addresses.
  if (slot != points.front().address && !memory.bytes(slot, 1).empty())
    points.push_back({slot, true});
  return points;
}

Address PythonReader::first_instruction_of(Address code) const {
  if (layout.minor_version > 10) return code + layout.bytecodes;
  return memory.word(code + kPositionOfBytecodesObject) + kPyBytesContent;
}

}  // namespace seedbed::guest
