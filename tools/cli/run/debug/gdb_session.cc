#include "tools/cli/run/debug/gdb_session.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/fcntl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/crash/last_words.h"
#include "sim/core/strings.h"
#include "sim/os/process/command.h"
#include "tools/cli/common/exit_code.h"

namespace seedbed {
namespace {

int checked_call(int result, const char* name) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), name);
  return result;
}

int exit_code_of_process(pid_t process) {
  int status = 0;
  while (waitpid(process, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

std::string read_until_closed(int descriptor) {
  std::string text;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0; (size = read(descriptor, buffer.data(), buffer.size())) != 0;) {
    if (size > 0) text.append(buffer.data(), static_cast<size_t>(size));
    if (size < 0 && errno != EINTR) break;
  }
  return text;
}

bool can_be_started(const std::string& name) {
  const auto is_program = [](const std::filesystem::path& path) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(path, ignored) && access(path.c_str(), X_OK) == 0;
  };
  if (name.find('/') != std::string::npos) return is_program(name);
  const char* path = std::getenv("PATH");
  for (const std::string& folder :
       split_terminated(path == nullptr ? "/bin:/usr/bin" : path, ':')) {
    if (is_program(std::filesystem::path(folder) / name)) return true;
  }
  return false;
}

// Tries to trace a child of this process, as gdb will.
void require_ptrace() {
  const pid_t child = checked_call(fork(), "fork");
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (;;) pause();
  }
  const int error = ptrace(PTRACE_SEIZE, child, nullptr, nullptr) == 0 ? 0 : errno;
  kill(child, SIGKILL);
  exit_code_of_process(child);
  if (error == 0) return;
  int scope = 0;
  std::ifstream("/proc/sys/kernel/yama/ptrace_scope") >> scope;
  const char* const cause =
      scope == 2   ? "Yama's kernel.yama.ptrace_scope is 2: set it to 1, or run as root"
      : scope == 3 ? "Yama's kernel.yama.ptrace_scope is 3, which only a reboot can lower"
                   : "a sandbox or another tracer forbids it; a container needs "
                     "--cap-add SYS_PTRACE";
  throw ConfigError(
      fmt::format("--debug-at: ptrace is not permitted here ({}), and gdb needs it: {}",
                  std::strerror(error), cause));
}

// Reads a command line, whose words end in zero bytes, and executes it.
[[noreturn]] void become_gdb(int from_simulation, pid_t simulation) {
  std::string line = read_until_closed(from_simulation);
  if (line.empty()) _exit(exit_code_of_process(simulation));
  std::vector<char*> words;
  for (size_t at = 0; at < line.size(); at += std::strlen(&line[at]) + 1)
    words.push_back(&line[at]);
  words.push_back(nullptr);
  execvp(words.front(), words.data());
  std::perror(words.front());
  std::fflush(nullptr);
  _exit(kExitUsage);
}

}  // namespace

GdbSession::GdbSession(std::vector<std::string> command, int to_gdb, int to_caller)
    : command_(std::move(command)), to_gdb_(to_gdb), to_caller_(to_caller) {}

int GdbSession::start(const std::string& command,
                      const std::function<void(GdbSession&)>& simulate) {
  const std::vector<std::string> words = words_of({.line = command});
  if (words.empty()) throw ConfigError("--gdb: expected a command, with all its quotes closed");
  if (!can_be_started(words.front())) {
    throw ConfigError(fmt::format(
        "--debug-at: there is no program '{}': install gdb (apt-get install gdb), or give its "
        "path with --gdb",
        words.front()));
  }
  require_ptrace();
  std::array<int, 2> link{};
  checked_call(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, link.data()), "socketpair");
  prctl(PR_SET_CHILD_SUBREAPER, 1);  // the simulation outlives gdb
  std::fflush(nullptr);
  const pid_t gdb = checked_call(fork(), "fork");
  if (gdb == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    close(link[0]);
    std::array<int, 2> line{};
    checked_call(pipe2(line.data(), O_CLOEXEC), "pipe2");
    if (const pid_t simulation = checked_call(fork(), "fork"); simulation != 0) {
      close(line[1]);
      become_gdb(line[0], simulation);
    }
    close(line[0]);
    const TurnWatch watch;  // a fork inherits no timers
    GdbSession session(words, line[1], link[1]);
    simulate(session);
    return kExitExpected;
  }
  close(link[1]);
  signal(SIGINT, SIG_IGN);  // Ctrl-C is for gdb
  const int code = exit_code_of_process(gdb);
  shutdown(link[0], SHUT_WR);
  read_until_closed(link[0]);  // the simulation has cleaned up, and exits
  close(link[0]);
  return code;
}

void GdbSession::run(const std::vector<std::string>& first, const std::vector<std::string>& last) {
  std::vector<std::string> words = command_;
  words.insert(words.begin() + 1, first.begin(), first.end());
  words.insert(words.end(), last.begin(), last.end());
  std::string line;
  for (const std::string& word : words) (line += word) += '\0';
  signal(SIGINT, SIG_IGN);
  signal(SIGPIPE, SIG_IGN);
  std::fflush(nullptr);
  for (size_t at = 0; at < line.size();) {
    const ssize_t written = write(to_gdb_, &line[at], line.size() - at);
    if (written < 0 && errno != EINTR) break;
    if (written > 0) at += static_cast<size_t>(written);
  }
  close(std::exchange(to_gdb_, -1));
  read_until_closed(to_caller_);
}

// The kernel signals the owner of one end of a pipe when the other end closes. The order in which
// a dying process closes the two is not specified, so both are armed.
KillOnExit::KillOnExit(pid_t process) {
  std::array<int, 2> ends{};
  checked_call(pipe2(ends.data(), O_CLOEXEC), "pipe2");
  for (const int end : ends) {
    fcntl(end, F_SETOWN, process);
    fcntl(end, F_SETSIG, SIGKILL);
    fcntl(end, F_SETFL, O_ASYNC);
  }
  read_end_ = ends[0];
  write_end_ = ends[1];
}

KillOnExit::~KillOnExit() {
  close(write_end_);
  close(read_end_);
}

}  // namespace seedbed
