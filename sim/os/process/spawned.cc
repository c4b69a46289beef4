#include "sim/os/process/spawned.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/native/start.h"
#include "sim/os/process/runtimes.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

// Higher than the descriptors that scripts use.
constexpr int kLifelineDescriptor = 99;

std::vector<std::string> environment_of_children(const ChildCommand& command,
                                                 const std::string& added) {
  Variables variables = default_variables(ProgramLevel::kUnsupervised, 1);
  if (command.closed_environment) {
    apply_changes(*command.closed_environment, variables);
  } else {
    for (auto& [name, value] : host_view().variables()) variables[name] = std::move(value);
  }
  apply_changes({added}, variables);
  apply_changes(command.environment, variables);
  std::vector<std::string> environment;
  for (const auto& [name, value] : variables) environment.push_back(name + "=" + revealed(value));
  return environment;
}

// The child is not reaped here, so its pid cannot be reused before the destructor runs.
siginfo_t end_of_child(pid_t child) {
  siginfo_t info{};
  waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOHANG | WNOWAIT);
  return info;
}

}  // namespace

Spawned::Pipe::Pipe() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category());
  read_end = ends[0];
  write_end = ends[1];
}

Spawned::Pipe::~Pipe() {
  for (const int end : {read_end, write_end}) {
    if (end >= 0) close(end);
  }
}

Spawned::Spawned(const ChildCommand& command, const std::string& variable, const WriteGuard* guard)
    : parent_(getpid()) {
  // Each child takes a few descriptors, and two for each of its threads.
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, 1 << 15));
  setrlimit(RLIMIT_NOFILE, &files);
  note_descriptor(lifeline_.write_end);
  kills_before_ = out_of_memory_kills();
  start(command, variable, guard);
  const rlimit no_core{0, 0};
  prlimit(pid_, RLIMIT_CORE, &no_core, nullptr);
  // When our end closes, even by a crash, the kernel kills the child's whole process group.
  fcntl(lifeline_.read_end, F_SETOWN, -pid_);
  fcntl(lifeline_.read_end, F_SETSIG, SIGKILL);
  fcntl(lifeline_.read_end, F_SETFL, O_ASYNC);
  for (int* theirs : {&output_.write_end, &errors_.write_end, &lifeline_.read_end}) {
    close(std::exchange(*theirs, -1));
  }
  for (const int ours : {input(), output(), errors()}) fcntl(ours, F_SETFL, O_NONBLOCK);
}

void Spawned::start(const ChildCommand& command, const std::string& variable,
                    const WriteGuard* guard) {
  std::vector<std::string> words = words_of(command);
  if (words.empty()) throw std::system_error(ENOENT, std::generic_category());
  for (std::string& word : words) word = revealed(word);
  const std::string executable = find_on_path(
      words.front(), std::filesystem::current_path() / command.directory, command.environment);
  pid_ = start_natively({.words = std::move(words),
                         .executable = executable,
                         .environment = environment_of_children(command, variable),
                         .directory = command.directory,
                         .descriptors = {{input_.read_end, STDIN_FILENO},
                                         {output_.write_end, STDOUT_FILENO},
                                         {errors_.write_end, STDERR_FILENO},
                                         {lifeline_.read_end, kLifelineDescriptor}},
                         .has_own_group = true,
                         .guard = guard});
}

Spawned::~Spawned() {
  if (!is_ours()) return;
  kill(-pid_, SIGKILL);
  kill(pid_, SIGKILL);  // in case the child has left its group
  while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  // After adopt_orphans(), the rest of its group are our children now.
  while (waitpid(-pid_, nullptr, 0) > 0 || errno == EINTR) {
  }
}

bool Spawned::is_ours() const { return getpid() == parent_; }

bool Spawned::has_unread_input() const {
  int bytes = 0;
  return ioctl(input_.read_end, FIONREAD, &bytes) == 0 && bytes > 0;
}

void Spawned::close_input() { close(std::exchange(input_.write_end, -1)); }

bool Spawned::has_succeeded() const {
  const siginfo_t info = end_of_child(pid_);
  return info.si_pid != 0 && info.si_code == CLD_EXITED && info.si_status == 0;
}

void Spawned::note_shortage_behind_end() const {
  constexpr int kShellsOffset = 128;  // a shell reports a signal as this plus its number
  const siginfo_t info = end_of_child(pid_);
  const int number = info.si_status - (info.si_code == CLD_EXITED ? kShellsOffset : 0);
  if (number == SIGKILL && out_of_memory_kills() > kills_before_) note_shortage(Shortage::kKilled);
  if (number == SIGXCPU && host_has_limit(RLIMIT_CPU)) note_shortage(Shortage::kProcessorTime);
  if (number == SIGXFSZ) note_host_error(EFBIG);
  if (is_temporary_folder_full()) note_shortage(Shortage::kSpace);
}

std::string Spawned::process_end() const {
  const siginfo_t info = end_of_child(pid_);
  return fmt::format("{} {}", info.si_code == CLD_EXITED ? "status" : "signal", info.si_status);
}

std::optional<std::string> Spawned::how_it_ended() const {
  const siginfo_t info = end_of_child(pid_);
  if (info.si_pid == 0) return std::nullopt;
  if (info.si_code == CLD_EXITED) return fmt::format("exited with status {}", info.si_status);
  return fmt::format("was killed by signal {} ({})", info.si_status, strsignal(info.si_status));
}

}  // namespace seedbed
