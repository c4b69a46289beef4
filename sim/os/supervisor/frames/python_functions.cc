// The ScriptFunctions of CPython. It has no list of its code objects, so the heap is searched for
// their type. A thread enters a function when the interpreter reads the first instruction.
#include <filesystem>
#include <map>

#include "sim/os/supervisor/files/record_file.h"
#include "sim/os/supervisor/frames/python_frames.h"
#include "sim/os/supervisor/frames/python_reader.h"
#include "sim/os/supervisor/frames/script_functions.h"
#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest {
namespace {

constexpr size_t kPyObjectAlignment = 16;
constexpr size_t kBytesOfHeapChunk = size_t{256} << 10;
// Larger mappings hold buffers, and not the arenas of small objects.
constexpr size_t kMaxBytesOfSearchedMapping = size_t{1} << 30;
// A thread's stack follows a guard of at most this size.
constexpr size_t kMaxGuardBytes = size_t{64} << 10;
// A freed object has a pointer or 0 in place of its count of references.
constexpr uint64_t kMaxReferences = UINT32_MAX;

std::vector<Address> objects_of_type(const Tracee& tracee, Address type) {
  std::vector<Address> objects;
  MemoryRegion previous;
  for (const MemoryRegion& region : memory_map_of(tracee.id())) {
    const bool is_stack = previous.end == region.begin && previous.name.empty() &&
                          !previous.allows('r') && previous.size() <= kMaxGuardBytes;
    previous = region;
    if (!region.allows('w') || region.allows('s') || region.size() > kMaxBytesOfSearchedMapping ||
        (!region.name.empty() && region.name != "[heap]"))
      continue;
    // Linux may have merged a stack with the mapping after it.
    constexpr size_t kUsualStackBytes = size_t{8} << 20;
    const size_t skipped = is_stack && region.size() >= kUsualStackBytes ? kUsualStackBytes : 0;
    for (Address chunk = region.begin + skipped; chunk < region.end; chunk += kBytesOfHeapChunk) {
      const std::string bytes =
          tracee.read_available(chunk, std::min<size_t>(kBytesOfHeapChunk, region.end - chunk));
      for (size_t at = 0; at < bytes.size(); at += kPyObjectAlignment) {
        if (code::value_at<Address>(bytes, at + kPyObjectType) == type &&
            code::value_at<uint64_t>(bytes, at) - 1 < kMaxReferences)
          objects.push_back(chunk + at);
      }
    }
  }
  return objects;
}

// Generated code has a file such as "<string>".
bool is_file_of_program(const std::string& file) {
  if (file.empty() || file.starts_with('<') || file.starts_with(kRecordFolder)) return false;
  return !is_python_library(file) || file.find("-packages/") != std::string::npos;
}

std::string module_name_of(const std::filesystem::path& file) {
  return file.stem() == "__init__" ? file.parent_path().filename() : file.stem();
}

std::vector<ScriptFunction> list_python_functions(const Tracee& tracee,
                                                  const LoadedPython& python) {
  const ProcessMemory memory(tracee);
  const PythonReader reader{memory, python.layout};
  std::map<Address, std::string> files;  // of the program, by their objects; otherwise empty
  std::vector<ScriptFunction> functions;
  for (const Address code : objects_of_type(tracee, python.code_type)) {
    const auto [known, is_new] = files.try_emplace(memory.word(code + python.layout.file));
    std::string& file = known->second;
    if (is_new) file = reader.string(known->first);
    if (is_new && !is_file_of_program(file)) file.clear();
    if (file.empty()) continue;
    // Modules and comprehensions have such names too.
    const std::string name = reader.string(memory.word(code + python.layout.name));
    if (name.empty() || (name.starts_with('<') && name != "<lambda>")) continue;
    functions.push_back({module_name_of(file) + "." + name, code, is_python_library(file)});
  }
  return functions;
}

class PythonFunctions final : public ScriptFunctions {
 public:
  PythonFunctions(const Tracee& tracee, const LoadedPython& python)
      : ScriptFunctions(list_python_functions(tracee, python)), python_(python) {
    const ProcessMemory memory(tracee);
    const PythonReader reader{memory, python_.layout};
    for (const ScriptFunction& function : all())
      by_code_[function.address] = {&function, reader.first_instruction_of(function.address)};
  }

  Watchpoint watchpoint_of(const Tracee& /*tracee*/,
                           const ScriptFunction& function) const override {
    return {by_code_.at(function.address).first_instruction, true};
  }

  Entry entry_into(const Tracee& tracee, const ScriptFunction& function) const override {
    return position_of(tracee).function == &function ? Entry::kWithStack : Entry::kNone;
  }

  bool has_global_lock() const override { return true; }

  Position position_of(const Tracee& tracee) const override {
    const ProcessMemory memory(tracee);
    const PythonReader reader{memory, python_.layout};
    const Address state =
        reader.state_of_thread(python_.runtime, tracee.registers().thread_pointer());
    if (state == 0) return {};
    const auto known = by_code_.find(reader.code_of(reader.innermost_frame(state)));
    return {known == by_code_.end() ? nullptr : known->second.function,
            reader.watchpoints_of_calls(state)};
  }

 private:
  struct KnownCode {
    const ScriptFunction* function = nullptr;
    Address first_instruction = 0;
  };

  LoadedPython python_;
  std::map<Address, KnownCode> by_code_;
};

}  // namespace

std::shared_ptr<const ScriptFunctions> python_functions_of(const Tracee& tracee) {
  const std::optional<LoadedPython> python = LoadedPython::of(tracee);
  return python ? std::make_shared<PythonFunctions>(tracee, *python) : nullptr;
}

}  // namespace seedbed::guest
