#include "sim/os/supervisor/frames/python_frames.h"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/core/hash.h"
#include "sim/os/supervisor/frames/python_reader.h"

namespace seedbed::guest {
namespace {

// CPython writes the pointer to the innermost frame at each call and return, and the position in a
// frame at each instruction. Only the user's frames have their position watched.
class PythonLineFollower final : public LineFollower {
 public:
  explicit PythonLineFollower(const LoadedPython& python)
      : layout_(python.layout), runtime_(python.runtime), code_type_(python.code_type) {}

  Step begin_stretch(const Tracee& tracee) override {
    const ProcessMemory memory(tracee);
    const PythonReader reader{memory, layout_};
    state_ = reader.state_of_thread(runtime_, tracee.registers().thread_pointer());
    return state_ == 0 ? Step() : Step{look(reader).watched};
  }

  Step at_trap(const Tracee& tracee) override {
    const ProcessMemory memory(tracee);
    return look({memory, layout_});
  }

 private:
  Step look(const PythonReader& reader) {
    Step step{.watched = reader.watchpoints_of_calls(state_)};
    const Address frame = reader.innermost_frame(state_);
    const Address code = reader.code_of(frame);
    if (!is_users(reader, code)) return step;
    step.watched.push_back({frame + layout_.instruction, true});
    if (const int line = reader.line(frame, code); line > 0) step.line = mix(code, line);
    step.frame = frame;
    return step;
  }

  bool is_users(const PythonReader& reader, Address code) {
    if (const auto known = is_users_.find(code); known != is_users_.end()) return known->second;
    if (reader.memory.word(code + kPyObjectType) != code_type_) return false;
    // Generated code, such as that of a dataclass, has a name like "<string>".
    const std::string file = reader.string(reader.memory.word(code + layout_.file));
    return is_users_[code] = !file.empty() && file.front() != '<' && !is_python_library(file);
  }

  PythonLayout layout_;
  Address runtime_;
  Address code_type_;
  Address state_ = 0;                 // of the thread that runs
  std::map<Address, bool> is_users_;  // by code object
};

}  // namespace

std::unique_ptr<LineFollower> follow_python_lines(const Tracee& tracee) {
  const std::optional<LoadedPython> python = LoadedPython::of(tracee);
  return python ? std::make_unique<PythonLineFollower>(*python) : nullptr;
}

bool is_in_python(const Frame& frame) { return exported_variable(frame, "_PyRuntime") != 0; }

bool is_python_library(std::string_view path) {
  constexpr std::string_view kParts[] = {"/lib/python3", "/lib64/python3", "/site-packages/",
                                         "/dist-packages/", "<frozen "};
  return std::ranges::any_of(kParts, [&](auto part) { return path.find(part) != path.npos; });
}

std::string unreadable_python(const Tracee& tracee, const std::vector<Frame>& native) {
  const auto python = std::ranges::find_if(native, is_in_python);
  if (python == native.end()) return "";
  const ProcessMemory memory(tracee);
  const int version = python_minor_version(memory, *python);
  if (version == 0) return "Python 3.8 or older";
  std::string name = "Python 3." + std::to_string(version);
  if (!python_layout(memory, *python)) return name;
  return is_free_threaded(memory, *python) ? "free-threaded " + name : "";
}

std::vector<ScriptFrame> python_frames_of(const Tracee& tracee, const std::vector<Frame>& native,
                                          size_t max_frames) {
  const auto python = std::ranges::find_if(native, is_in_python);
  if (python == native.end()) return {};
  const ProcessMemory memory(tracee);
  const std::optional<PythonLayout> layout = python_layout(memory, *python);
  if (!layout) return {};
  const PythonReader reader{memory, *layout};
  const Address code_type = exported_variable(*python, "PyCode_Type");
  std::vector<ScriptFrame> frames;
  Address frame = reader.innermost_frame(reader.state_of_thread(
      exported_variable(*python, "_PyRuntime"), tracee.registers().thread_pointer()));
  for (size_t i = 0; frame != 0 && i < max_frames;
       ++i, frame = memory.word(frame + layout->caller)) {
    const Address code = reader.code_of(frame);
    // A call from C leaves a frame without code, or in 3.12 one whose file is "<shim>".
    if (memory.word(code + kPyObjectType) != code_type) continue;
    const std::string name = reader.string(memory.word(code + layout->name));
    const std::string file = reader.string(memory.word(code + layout->file));
    if (name.empty() || file.empty()) break;
    if (file == "<shim>") continue;
    frames.push_back({.function = name,
                      .file = file,
                      .line = reader.line(frame, code),
                      .is_library = is_python_library(file)});
  }
  return frames;
}

}  // namespace seedbed::guest
