#include "sim/os/process/native/start.h"

#include <fcntl.h>
#include <sched.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/process/native/descriptor.h"
#include "sim/os/process/native/write_guard.h"
#include "sim/os/process/variables.h"

// Null with glibc 2.28, the oldest that a release runs with.
// NOLINTNEXTLINE(readability-redundant-declaration)
extern "C" [[gnu::weak]] int posix_spawn_file_actions_addchdir_np(posix_spawn_file_actions_t*,
                                                                  const char*) noexcept;

namespace seedbed {
namespace {

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

// posix_spawn(3) can install no filter. The child shares the descriptors until it has put the
// guard's among them, and this process sleeps until the child has executed its program.
pid_t start_with_guard(NativeProgram& program) {
  const std::vector<char*> words = pointers_to(program.words);
  const std::vector<char*> environment = pointers_to(program.environment);
  std::array<int, 2> ends{};
  require_success(pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK), "pipe");
  const Descriptor errors(ends[0], "pipe");
  const Descriptor their_errors(ends[1], "pipe");
  const auto child =
      static_cast<pid_t>(syscall(SYS_clone, CLONE_FILES | CLONE_VFORK | SIGCHLD, 0, 0, 0, 0));
  require_success(child, "clone");
  int error = 0;
  if (child == 0) {
    bool is_ready = program.guard->install() && unshare(CLONE_FILES) == 0 &&
                    (!program.has_own_group || setpgid(0, 0) == 0) &&
                    (program.directory.empty() || chdir(program.directory.c_str()) == 0);
    for (const auto& [ours, theirs] : program.descriptors)
      is_ready = is_ready && dup2(ours, theirs) >= 0 && fcntl(theirs, F_SETFD, 0) == 0;
    if (is_ready) execvpe(program.executable.c_str(), words.data(), environment.data());
    error = errno;
    std::ignore = write(their_errors.get(), &error, sizeof(error));
    _exit(1);
  }
  if (read(errors.get(), &error, sizeof(error)) <= 0) return child;
  waitpid(child, nullptr, 0);
  throw std::system_error(error, std::generic_category());
}

}  // namespace

pid_t start_natively(NativeProgram program) {
  CHECK(!program.words.empty());
  if (program.executable.empty()) program.executable = program.words.front();
  if (program.guard != nullptr) return start_with_guard(program);
  // With glibc 2.28 the child inherits its directory, so this process enters it for a moment.
  std::filesystem::path own_directory;
  if (!program.directory.empty() && posix_spawn_file_actions_addchdir_np == nullptr) {
    own_directory = std::filesystem::current_path();
    std::filesystem::current_path(program.directory);
  }
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  for (const auto& [ours, theirs] : program.descriptors)
    posix_spawn_file_actions_adddup2(&files, ours, theirs);
  if (!program.directory.empty() && own_directory.empty())
    posix_spawn_file_actions_addchdir_np(&files, program.directory.c_str());
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  if (program.has_own_group) posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  pid_t child = 0;
  const int error =
      posix_spawnp(&child, program.executable.c_str(), &files, &attributes,
                   pointers_to(program.words).data(), pointers_to(program.environment).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  if (!own_directory.empty()) std::filesystem::current_path(own_directory);
  if (error != 0) throw std::system_error(error, std::generic_category());
  return child;
}

NativeResult run_natively(std::vector<std::string> words) {
  std::array<int, 2> ends{};
  require_success(pipe2(ends.data(), O_CLOEXEC), "pipe");
  const Descriptor output(ends[0], "pipe");
  pid_t child = 0;
  {
    const Descriptor their_output(ends[1], "pipe");
    const Descriptor no_input(open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null");
    NativeProgram program{
        .words = std::move(words),
        .descriptors = {{no_input.get(), STDIN_FILENO}, {their_output.get(), STDOUT_FILENO}}};
    for (const auto& [name, value] : variables_of_process())
      program.environment.emplace_back(name).append("=").append(value);
    child = start_natively(std::move(program));
  }
  NativeResult result;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = read(output.get(), buffer.data(), buffer.size())) != 0;) {
    if (size < 0 && errno == EINTR) continue;
    require_success(size, "read");
    result.output.append(buffer.data(), static_cast<size_t>(size));
  }
  int status = -1;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  result.has_succeeded = status == 0;
  return result;
}

}  // namespace seedbed
