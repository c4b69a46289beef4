#include "sim/os/supervisor/stalls/users_lines.h"

#include <algorithm>
#include <climits>
#include <optional>

#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/frames/java_frames.h"
#include "sim/os/supervisor/frames/python_frames.h"
#include "sim/os/supervisor/stalls/breakpoints.h"

namespace seedbed::guest {
namespace {

// Unwinding is slow, and the user's code is nearly always close.
constexpr size_t kNearFrames = 12;
constexpr size_t kAllFrames = 256;
// The classes with which a suite runs JUnit are in a folder too, and in no package.
constexpr std::string_view kPrefixOfPlugin = "Seedbed";

// If all classes are in jars, the user's cannot be told from the others.
bool is_users_java_method(const Breakpoints& process, const std::string& method) {
  std::string type = method.substr(0, method.rfind('.'));
  if (type.starts_with(kPrefixOfPlugin) && type.find('.') == std::string::npos) return false;
  if (process.class_files.empty()) return true;
  std::ranges::replace(type, '.', '/');
  std::string ending = "/" + type + ".class";
  std::ranges::reverse(ending);
  const auto file = process.class_files.lower_bound(ending);
  return file != process.class_files.end() && file->starts_with(ending);
}

void add_native_lines(UsersLines& lines, const Kernel& kernel, const std::vector<Frame>& native,
                      size_t max_frames) {
  for (const Frame& frame : native) {
    if (lines.frames.size() == max_frames || frame.path.empty() || is_in_python(frame)) return;
    const std::string& path = kernel.known_path(frame.path);
    if (is_python_library(path)) continue;
    const SourcePlace place = source_place_of(frame, path);
    std::optional<SourcePlace> own = users_source_place_of(frame.path, frame.offset);
    if (lines.frames.empty() && lines.library.empty() && !place.is_in_system_library() &&
        (!own || own->file != place.file))
      lines.library = place.text();
    if (!own) continue;
    own->binary = place.binary;
    lines.frames.push_back(own->text());
  }
}

void add_script_lines(UsersLines& lines, const Breakpoints& process,
                      const std::vector<ScriptFrame>& script, size_t max_frames) {
  for (const ScriptFrame& frame : script) {
    if (frame.is_library || lines.frames.size() == max_frames) continue;
    if (process.jvm == nullptr || is_users_java_method(process, frame.function)) {
      lines.frames.push_back(frame.text());
    } else if (lines.frames.empty() && lines.library.empty()) {
      lines.library = frame.text();
    }
  }
}

}  // namespace

UsersLines users_lines_of(const Kernel& kernel, const Thread& thread, size_t max_frames) {
  const Breakpoints& process = *thread.process.breakpoints;
  std::vector<Frame> native = call_stack_of(thread.tracee, kNearFrames);
  UsersLines lines;
  // One frame is left for the script that may have called the native code.
  const bool has_script = process.jvm != nullptr || std::ranges::any_of(native, is_in_python);
  add_native_lines(lines, kernel, native, max_frames - (has_script ? 1 : 0));
  if (lines.frames.empty() && !has_script && native.size() == kNearFrames) {
    native = call_stack_of(thread.tracee, kAllFrames);
    add_native_lines(lines, kernel, native, max_frames);
  }
  if (!unreadable_python(thread.tracee, native).empty()) return {};
  const std::vector<ScriptFrame> script =
      process.jvm == nullptr ? python_frames_of(thread.tracee, native, kAllFrames)
                             : java_frames_of(HotSpot(*process.jvm, thread.tracee),
                                              thread.tracee.registers(), kAllFrames);
  if (lines.frames.empty()) lines.library.clear();  // that was the runtime of the script
  add_script_lines(lines, process, script, max_frames);
  return lines;
}

void note_class_file(const Thread& thread, Address path) {
  const std::string bytes = thread.tracee.read_available(path, PATH_MAX);
  const std::string_view name = code::string_at(bytes, 0);
  if (name.ends_with(".class"))
    thread.process.breakpoints->class_files.emplace(name.rbegin(), name.rend());
}

}  // namespace seedbed::guest
