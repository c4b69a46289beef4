#include "sim/os/process/forked.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <string_view>
#include <system_error>

#include "sim/os/process/process_tree.h"
#include "sim/os/process/usage_clock.h"

namespace seedbed {
namespace {

constexpr std::chrono::milliseconds kForkSamplePeriod{200};

[[noreturn]] void work_and_exit(const std::function<std::string()>& work, int pipe) {
  adopt_orphans();
  dup2(STDERR_FILENO, STDOUT_FILENO);
  std::string result;
  try {
    result = work();
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
  }
  end_own_descendants();
  for (std::string_view rest = result; !rest.empty();) {
    const ssize_t written = write(pipe, rest.data(), rest.size());
    if (written < 0 && errno != EINTR) break;
    rest.remove_prefix(static_cast<size_t>(std::max<ssize_t>(written, 0)));
  }
  _exit(0);
}

}  // namespace

Forked::Forked(const std::function<std::string()>& work) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "pipe");
  std::fflush(nullptr);
  pid_ = fork();
  if (pid_ == 0) work_and_exit(work, ends[1]);
  const int error = errno;
  close(ends[1]);
  pipe_ = ends[0];
  if (pid_ > 0) return;
  close(pipe_);
  throw std::system_error(error, std::generic_category(), "fork");
}

Forked::~Forked() {
  kill(pid_, SIGSTOP);  // the fork must start nothing new
  kill_descendants(pid_);
  kill(pid_, SIGKILL);
  while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  close(pipe_);
}

bool Forked::receive() {
  std::array<char, 4096> buffer{};
  const ssize_t size = read(pipe_, buffer.data(), buffer.size());
  if (size > 0) result_.append(buffer.data(), static_cast<size_t>(size));
  return size == 0 || (size < 0 && errno != EINTR);
}

std::optional<std::string> Forked::wait(std::optional<std::chrono::milliseconds> limit) {
  UsageClock clock(kForkSamplePeriod);
  clock.resume();
  clock.add({});  // the fork counts from its start
  for (;;) {
    pollfd input{pipe_, POLLIN, 0};
    const int ready = poll(&input, 1, limit ? static_cast<int>(kForkSamplePeriod.count()) : -1);
    if (ready > 0 && receive()) return result_;
    if (!limit || !clock.is_due()) continue;
    clock.add(usage_of_trees({pid_}));
    if (clock.used() > *limit) return std::nullopt;
  }
}

}  // namespace seedbed
