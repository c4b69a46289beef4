// execve(2). The supervisor finds the interpreter of a script itself, because the kernel does not
// know the node's files by their names.
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "sim/guest/calls/paths.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/files/permissions.h"
#include "sim/guest/image.h"

namespace seedbed::guest {
namespace {

// About what a small program takes to start. Meanwhile a daemon that has just forked gets ready.
constexpr Duration kExecTime = std::chrono::milliseconds(1);
constexpr int kMaxInterpreters = 5;

Location locate_executable(const Call& call, const std::string& path) {
  Location file = locate_text(call, AT_FDCWD, path, Follow::kYes);
  if (!file.exists()) throw CallError{ENOENT};
  if (!S_ISREG(file.mode) || file.is_virtual) throw CallError{EACCES};
  require_access(call, file, X_OK);
  if (&file_system_of(file) == &disk_files())
    disk_files().open(call, file, O_RDONLY)->path_to_map(call, false);
  if (CallLog* const log = call.kernel.options.log.get(); log != nullptr && file.inode == nullptr)
    log->note_input(file.path);
  return file;
}

// The interpreter of a script, and its argument if there is one. Empty for any other file.
std::vector<std::string> interpreter_of(const Location& file) {
  constexpr size_t kMaxLineBytes = 255;
  constexpr const char* kBlanks = " \t";
  std::string line(kMaxLineBytes, '\0');
  line.resize(std::ifstream(file.host_path()).read(line.data(), kMaxLineBytes).gcount());
  if (!line.starts_with("#!")) return {};
  line.resize(std::min({line.find('\n'), line.find('\0'), line.size()}));
  line.resize(line.find_last_not_of(kBlanks) + 1);
  line.erase(0, line.find_first_not_of(kBlanks, 2));
  if (line.empty()) throw CallError{ENOEXEC};
  const size_t end = line.find_first_of(kBlanks);
  if (end == std::string::npos) return {line};
  return {line.substr(0, end), line.substr(line.find_first_not_of(kBlanks, end))};
}

// An execve of `path`, in which `words` replace the first of the caller's arguments.
SystemCall stage_exec(const Call& call, const std::string& path,
                      const std::vector<std::string>& words) {
  std::vector<Address> arguments(words.size());
  if (Address next = call[1]; next != 0 && call.read<Address>(next) != 0) {
    while (const auto argument = call.read<Address>(next += sizeof(Address)))
      arguments.push_back(argument);
  }
  arguments.push_back(0);
  std::string texts = path + '\0';
  for (size_t i = 0; i < words.size(); ++i) {
    arguments[i] = texts.size();
    texts += words[i] + '\0';
  }
  Address start = call.kernel.vdso.stage("");
  if (const size_t size = texts.size() + arguments.size() * sizeof(Address); size > kPageBytes) {
    start = call.thread.tracee.execute(
        call.with(0, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1).as(SYS_mmap));
  }
  for (size_t i = 0; i < words.size(); ++i) arguments[i] += start;
  call.write_bytes(start, texts);
  call.write_array(start + texts.size(), arguments);
  return call.with(start, start + texts.size(), call[2]).as(SYS_execve);
}

Outcome execute_file(const Call& call, const std::string& path) {
  // A node on stdin may be a process of an earlier run, so its start must take no time.
  const bool must_wait = !std::exchange(call.thread.has_waited_for_exec, false) &&
                         call.kernel.options.network != nullptr;
  Location file = locate_executable(call, path);
  if (must_wait) {
    call.thread.has_waited_for_exec = true;
    return call.wait({.deadline = call.kernel.after(kExecTime),
                      .on_timeout = kRestartCall,
                      .on_signal = Wait::OnSignal::kGoOn});
  }
  std::vector<std::string> words{path};
  for (int depth = 0;; ++depth) {
    const std::vector<std::string> interpreter = interpreter_of(file);
    if (interpreter.empty()) break;
    if (depth == kMaxInterpreters) return -ELOOP;
    words.insert(words.begin(), interpreter.begin(), interpreter.end());
    file = locate_executable(call, words.front());
  }
  // The program can read this path as AT_EXECFN, so it is changed only where it has to be.
  const std::string& for_kernel =
      kernel_finds(call, words.front(), file) ? words.front() : file.host_path();
  const SystemCall real =
      words.size() > 1
          ? stage_exec(call, for_kernel, words)
          : call.with(call.kernel.vdso.stage(for_kernel), call[1], call[2]).as(SYS_execve);
  if (const int64_t result = load_image(call.kernel, call.thread, real, file); result < 0)
    return result;
  call.thread.name = path.substr(path.rfind('/') + 1, 15);
  call.kernel.log_call(call.thread, 0);
  return std::nullopt;
}

Outcome sys_execveat(const Call& call) {
  std::string path = call.read_string(call[1]);
  if (call.flags(4, AT_EMPTY_PATH) == 0 && path.empty()) return -ENOENT;
  if (call.integer(0) != AT_FDCWD && !path.starts_with('/')) {
    call.descriptor(call.integer(0));
    path = "/proc/self/fd/" + std::to_string(call.integer(0)) + (path.empty() ? "" : "/") + path;
  }
  return execute_file(call.with(0, call[2], call[3]), path);
}

}  // namespace

Family exec_calls() {
  return {
      {"execve", [](const Call& call) { return execute_file(call, call.read_string(call[0])); }},
      {"execveat", sys_execveat}};
}

}  // namespace seedbed::guest
