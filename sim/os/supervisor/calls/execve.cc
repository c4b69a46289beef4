// execve(2) and execveat(2). The kernel sees only the host's files, so the supervisor finds the
// executable, and the interpreter of a script.
#include "sim/os/supervisor/calls/execve.h"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <utility>

#include "sim/core/strings.h"
#include "sim/os/supervisor/calls/futex.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/permissions.h"
#include "sim/os/supervisor/image.h"
#include "sim/os/supervisor/root/host_entries.h"
#include "sim/os/supervisor/root/loader.h"
#include "sim/os/supervisor/root/packed_host.h"
#include "sim/os/supervisor/trace/host_file.h"

namespace seedbed::guest {
namespace {

constexpr size_t kExecutableHeadBytes = 256;
constexpr int kMaxInterpreters = 5;
constexpr size_t kMaxExecArguments = 1 << 18;
// The path lies on the new stack, so its length must not depend on the host's temporary folder.
constexpr size_t kPaddedPathBytes = 512;

struct ExecPlan {
  Image image;
  std::vector<std::string> prefix;  // of a script: the words that replace its first argument
  bool kernel_finds_all = false;    // the kernel would load the same files by itself
  bool is_elf = false;
};

std::string head_of_executable(const Call& call, const Location& file) {
  if (!file.exists()) throw CallError{file.description == nullptr ? ENOENT : EACCES};
  if (S_ISLNK(file.mode)) throw CallError{ELOOP};
  if (!S_ISREG(file.mode) || file.is_virtual) throw CallError{EACCES};
  require_access(call, file, X_OK);
  if (file.inode != nullptr)
    file_system_of(file).open(call, file, O_RDONLY)->path_to_map(call, false);
  note_use_of_content(file, nullptr);
  std::string head(kExecutableHeadBytes, '\0');
  read_from_host(file.host_path()).read(head.data(), std::ssize(head) - 1);
  return head;
}

// The interpreter that follows "#!", and its one argument if there is any.
std::vector<std::string> interpreter_words(const std::string& head) {
  constexpr const char* kBlanks = " \t";
  std::string line = head.substr(2, std::min(head.find('\n'), head.find('\0')) - 2);
  line.erase(line.find_last_not_of(kBlanks) + 1);
  line.erase(0, line.find_first_not_of(kBlanks));
  if (line.empty()) throw CallError{ENOEXEC};
  const size_t blank = line.find_first_of(kBlanks);
  if (blank == std::string::npos) return {line};
  return {line.substr(0, blank), line.substr(line.find_first_not_of(kBlanks, blank))};
}

// Nothing if the kernel finds the loader of the ELF `file` by itself, or if it needs none.
std::optional<Location> find_loader(const Call& call, const Location& file) {
  const PackedHost* const packed = PackedHost::active();
  const bool is_elsewhere =
      packed != nullptr ? packed->program_of(file) == nullptr : call.files().is_in_image();
  const std::string path = is_elsewhere ? loader_named_by(file) : "";
  if (path.empty()) return std::nullopt;
  Location loader = locate_text(call, AT_FDCWD, path, Follow::kYes);
  if (!head_of_executable(call, loader).starts_with(ELFMAG) || !loader_named_by(loader).empty())
    throw CallError{ELIBBAD};
  return loader;
}

ExecPlan plan_exec(const Call& call, const Image& named) {
  ExecPlan plan{.image = named, .kernel_finds_all = true};
  Location& file = plan.image.file;
  std::string path = named.name;
  for (int interpreters = 0; interpreters <= kMaxInterpreters; ++interpreters) {
    const std::string head = head_of_executable(call, file);
    plan.kernel_finds_all &= !path.starts_with("/dev/") && kernel_finds(call, path, file);
    plan.is_elf = head.starts_with(ELFMAG);
    if (plan.is_elf) plan.image.loader = find_loader(call, file);
    if (const PackedHost* const packed = PackedHost::active())
      plan.image.packed_program = packed->program_of(file);
    if (!head.starts_with("#!")) return plan;
    note_executed(call.kernel, file);
    if (plan.prefix.empty()) plan.prefix = {path};
    const std::vector<std::string> words = interpreter_words(head);
    plan.prefix.insert(plan.prefix.begin(), words.begin(), words.end());
    path = words.front();
    file = locate_text(call, AT_FDCWD, path, Follow::kYes);
  }
  throw CallError{ELOOP};
}

// The pointers of the array at `array`, without the first one, and with the final null.
std::vector<Address> later_arguments(const Call& call, Address array) {
  if (array == 0 || call.read<Address>(array) == 0) return {0};
  std::vector<Address> pointers;
  do {
    if (pointers.size() == kMaxExecArguments) throw CallError{E2BIG};
    pointers.push_back(call.read<Address>(array += sizeof(Address)));
  } while (pointers.back() != 0);
  return pointers;
}

Address room_for_arguments(const Call& call, size_t bytes) {
  if (bytes <= kPageBytes) return call.kernel.vdso.stage("");
  const int64_t address = call.thread.tracee.execute(
      call.with(0, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1).as(SYS_mmap));
  if (address < 0) throw CallError{note_host_error(ENOMEM)};
  return address;
}

// The path by which the kernel loads the plan's file, padded to the length that counts.
std::string path_for_kernel(const ExecPlan& plan) {
  const size_t bytes =
      std::max(plan.kernel_finds_all ? 0 : kPaddedPathBytes, plan.image.name.size());
  const PackedProgram* const packed = plan.image.packed_program;
  if (packed == nullptr) return fmt::format("{:/>{}}", plan.image.first_file().host_path(), bytes);
  return bytes < packed->name.size() + 2 ? packed->name
                                         : fmt::format(".{:/>{}}", packed->name, bytes - 1);
}

// The execve that the kernel gets for `call`, which has the arguments of execveat.
SystemCall exec_on_host(const Call& call, const ExecPlan& plan) {
  if (plan.kernel_finds_all && PackedHost::active() == nullptr)
    return {SYS_execve, {call[1], call[2], call[3]}};
  std::string strings = path_for_kernel(plan);
  if (plan.prefix.empty()) return {SYS_execve, {call.kernel.vdso.stage(strings), call[2], call[3]}};
  strings += '\0';
  std::vector<Address> pointers;
  for (const std::string& word : plan.prefix) {
    pointers.push_back(strings.size());
    strings += word + '\0';
  }
  const std::vector<Address> later = later_arguments(call, call[2]);
  const size_t array_bytes = (pointers.size() + later.size()) * sizeof(Address);
  const Address array = room_for_arguments(call, array_bytes + strings.size());
  for (Address& pointer : pointers) pointer += array + array_bytes;
  pointers.insert(pointers.end(), later.begin(), later.end());
  call.write_array(array, pointers);
  call.write_bytes(array + array_bytes, strings);
  return {SYS_execve, {array + array_bytes, array, call[3]}};
}

Outcome carry_out_exec(const Call& call, const ExecPlan& plan) {
  Kernel& kernel = call.kernel;
  const SystemCall real = exec_on_host(call, plan);
  // After the call, the memory with the mutexes is out of reach.
  bool held_mutexes = false;
  for (const Thread* thread : kernel.threads_of(call.process))
    held_mutexes |= plan.is_elf && release_robust_futexes(kernel, *thread);
  if (const int64_t result = load_image(kernel, call.thread, real, plan.image); result < 0) {
    if (held_mutexes) call.unsupported("a failure while robust mutexes are held");
    const Inode* const inode = plan.image.file.inode.get();
    if (result == -ETXTBSY && inode != nullptr && inode->memory >= 0) call.unsupported("a memfd");
    return result;
  }
  kernel.log_call(call.thread, 0);
  // The wrappers of a node on stdin take no time, because a node that is reused skips them.
  if (kernel.first_process == 0 || kernel.output->bytes_written() > 0)
    call.thread.loading_since = kernel.now();
  return std::nullopt;
}

Outcome sys_execveat(const Call& call) {
  const int flags = call.flags(4, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW);
  const int directory = call.integer(0);
  std::string name = call.read_string(call[1]);
  const bool uses_descriptor = directory != AT_FDCWD && !name.starts_with('/');
  if (uses_descriptor)
    name = fmt::format("/dev/fd/{}{}{}", directory, name.empty() ? "" : "/", name);
  const ExecPlan plan = plan_exec(call, {locate_with_flags(call, flags), name});
  // The interpreter could not open its script.
  if (uses_descriptor && !plan.prefix.empty() && call.descriptor(directory).closes_on_exec)
    return -ENOENT;
  return carry_out_exec(call, plan);
}

std::string path_of_program(const Call& call, const std::string& name,
                            const std::string& search_path) {
  if (name.find('/') != std::string::npos) return name;
  for (const std::string& folder : split_terminated(search_path, ':')) {
    std::string path = path_in(folder.empty() ? "." : folder, name);
    try {
      const Location file = locate_text(call, AT_FDCWD, path, Follow::kYes);
      if (S_ISREG(file.mode) && may_access(call, call.process.credentials, file, X_OK)) return path;
    } catch (const CallError&) {
      // The folder is absent or closed.
    }
  }
  throw CallError{ENOENT};
}

}  // namespace

int64_t execute_first_program(const Call& call, const std::string& name,
                              const std::string& search_path) {
  // A process that is still a copy of Seedbed must not become a template.
  CallObserver* const observer = std::exchange(call.kernel.observer, nullptr);
  int64_t result = 0;
  try {
    const std::string path = path_of_program(call, name, search_path);
    const ExecPlan plan = plan_exec(call, {locate_text(call, AT_FDCWD, path, Follow::kYes), path});
    call.thread.tracee.execute(call_that_maps_vdso());  // for the strings of exec_on_host()
    const SystemCall real = exec_on_host(call.with(AT_FDCWD, call[0], call[1], call[2]), plan);
    result = load_image(call.kernel, call.thread, real, plan.image);
  } catch (const CallError& error) {
    result = -error.number;
  }
  call.kernel.observer = observer;
  return result;
}

Family exec_calls() {
  return {{"execveat", sys_execveat}, {"execve", [](const Call& c) {
                                         return sys_execveat(c.with(AT_FDCWD, c[0], c[1], c[2]));
                                       }}};
}

}  // namespace seedbed::guest
