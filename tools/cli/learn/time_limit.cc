#include "tools/cli/learn/time_limit.h"

#include <sys/fcntl.h>
#include <sys/poll.h>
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

#include "sim/child/usage_clock.h"
#include "sim/explore/child.h"

namespace seedbed::learn {
namespace {

constexpr std::chrono::milliseconds kSamplePeriod{200};

[[noreturn]] void work_and_exit(const std::function<std::string()>& work, int pipe) {
  become_child();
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

Worker::Worker(const std::function<std::string()>& work) {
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

Worker::~Worker() {
  kill(pid_, SIGSTOP);  // it must start nothing new
  kill_descendants(pid_);
  kill(pid_, SIGKILL);
  while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  close(pipe_);
}

bool Worker::receive() {
  std::array<char, 4096> buffer{};
  const ssize_t size = read(pipe_, buffer.data(), buffer.size());
  if (size > 0) result_.append(buffer.data(), static_cast<size_t>(size));
  return size == 0 || (size < 0 && errno != EINTR);
}

std::optional<std::string> run_limited(std::optional<std::chrono::milliseconds> limit,
                                       const std::function<std::string()>& work) {
  Worker worker(work);
  UsageClock clock(kSamplePeriod);
  clock.resume();
  clock.add({});  // the fork counts from its start
  for (;;) {
    pollfd input{worker.descriptor(), POLLIN, 0};
    const int ready = poll(&input, 1, limit ? static_cast<int>(kSamplePeriod.count()) : -1);
    if (ready > 0 && worker.receive()) return worker.result();
    if (!limit || !clock.is_due()) continue;
    clock.add(usage_of_trees({worker.pid()}));
    if (clock.used() > *limit) return std::nullopt;
  }
}

}  // namespace seedbed::learn
