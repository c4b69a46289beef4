#include "sim/os/process/forked.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <system_error>
#include <utility>

#include "sim/os/process/process_tree.h"
#include "sim/os/process/usage_clock.h"

namespace seedbed {
namespace {

constexpr std::chrono::milliseconds kForkSamplePeriod{200};

[[noreturn]] void work_and_exit(const Forked::Work& work, const MessageSocket& parent) {
  adopt_orphans();
  dup2(STDERR_FILENO, STDOUT_FILENO);
  try {
    work(parent);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
  }
  end_own_descendants();
  _exit(0);
}

}  // namespace

Forked::Forked(const Work& work) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::system_error(errno, std::generic_category(), "no worker could be started");
  std::fflush(nullptr);
  pid_ = fork();
  const int error = errno;
  if (pid_ == 0) {
    close(ends[0]);
    work_and_exit(work, {ends[1]});
  }
  close(ends[1]);
  socket_.descriptor = ends[0];
  if (pid_ > 0) return;
  close(ends[0]);
  throw std::system_error(error, std::generic_category(), "no worker could be started");
}

Forked::~Forked() {
  if (pid_ > 0) {
    kill(pid_, SIGSTOP);  // the fork must start nothing new
    kill_descendants(pid_);
    kill(pid_, SIGKILL);
  }
  finish();
  close(socket_.descriptor);
}

void Forked::finish() {
  shutdown(socket_.descriptor, SHUT_RDWR);  // later forks have inherited the descriptor
  while (pid_ > 0 && waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  pid_ = -1;
}

Forked::Work sending_result_of(std::function<std::string()> compute) {
  return [compute = std::move(compute)](const MessageSocket& parent) {
    const std::string result = compute();
    end_own_descendants();
    parent.send(result);
  };
}

std::optional<std::string> result_in_fork(std::function<std::string()> compute,
                                          std::optional<std::chrono::milliseconds> limit) {
  const Forked fork(sending_result_of(std::move(compute)));
  UsageClock clock(kForkSamplePeriod);
  clock.resume();
  clock.add({});  // the fork counts from its start
  for (;;) {
    pollfd input{fork.socket().descriptor, POLLIN, 0};
    if (poll(&input, 1, limit ? static_cast<int>(kForkSamplePeriod.count()) : -1) > 0)
      return fork.socket().receive().value_or("");
    if (!limit || !clock.is_due()) continue;
    clock.add(usage_of_trees({fork.pid()}));
    if (clock.used() > *limit) return std::nullopt;
  }
}

void become_child() {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  std::signal(SIGINT, SIG_IGN);
  for (const int fatal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTERM}) {
    std::signal(fatal, SIG_DFL);
  }
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
}

}  // namespace seedbed
