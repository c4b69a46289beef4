#include "sim/explore/worker_process.h"

#include <sys/fcntl.h>
#include <sys/poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/core/crash/last_words.h"
#include "sim/explore/child.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {
namespace {

std::string make_worker_folder() {
  std::error_code error;
  std::string path = std::filesystem::absolute(TemporaryRoot::path(error) / "seedbed-XXXXXX");
  return error || mkdtemp(path.data()) == nullptr ? "" : path;
}

// The worker's snapshots remove their own folders meanwhile, which can make remove_all() fail.
void remove_worker_folder(const std::string& folder) {
  constexpr int kAttempts = 50;
  constexpr int kPauseMs = 10;
  std::error_code error;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    std::filesystem::remove_all(folder, error);
    if (!std::filesystem::exists(folder, error)) return;
    poll(nullptr, 0, kPauseMs);
  }
}

[[noreturn]] void work_and_exit(const WorkerProcess::Work& work, const MessageSocket& parent) {
  become_child();
  // timeout(1) signals the whole group. Only the parent decides what follows.
  std::signal(SIGTERM, [](int) {});
  dup2(STDERR_FILENO, STDOUT_FILENO);
  adopt_orphans();
  leave_last_words();
  const TurnWatch watch;
  try {
    work(parent);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
  }
  end_own_descendants();
  _exit(0);
}

}  // namespace

WorkerProcess::WorkerProcess(const Work& work) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::system_error(errno, std::generic_category(), "no worker could be started");
  folder_ = make_worker_folder();
  std::fflush(nullptr);
  pid_ = fork();
  const int error = errno;
  if (pid_ == 0) {
    close(ends[0]);
    if (!folder_.empty()) TemporaryRoot::move_to(folder_);
    work_and_exit(work, {ends[1]});
  }
  close(ends[1]);
  socket_.descriptor = ends[0];
  if (pid_ > 0) return;
  close(ends[0]);
  rmdir(folder_.c_str());
  throw std::system_error(error, std::generic_category(), "no worker could be started");
}

WorkerProcess::~WorkerProcess() {
  if (pid_ > 0) kill(pid_, SIGKILL);  // the kernel then kills its programs
  finish();
  close(socket_.descriptor);
  if (!folder_.empty()) remove_worker_folder(folder_);
}

void WorkerProcess::finish() {
  shutdown(socket_.descriptor, SHUT_RDWR);  // later workers have inherited the descriptor
  while (pid_ > 0 && waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  pid_ = -1;
}

void discard_output() {
  const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (nowhere < 0) return;
  dup2(nowhere, STDOUT_FILENO);
  dup2(nowhere, STDERR_FILENO);
  close(nowhere);
}

std::optional<size_t> wait_for_any(const std::vector<const WorkerProcess*>& workers,
                                   const std::function<bool()>& must_stop) {
  constexpr int kPeriodMs = 20;
  std::vector<pollfd> sockets;
  sockets.reserve(workers.size());
  for (const WorkerProcess* worker : workers)
    sockets.push_back({.fd = worker->socket().descriptor, .events = POLLIN, .revents = 0});
  while (!must_stop()) {
    if (poll(sockets.data(), sockets.size(), kPeriodMs) <= 0) continue;
    for (size_t i = 0; i < sockets.size(); ++i) {
      if (sockets[i].revents != 0) return i;
    }
  }
  return std::nullopt;
}

std::string last_message_of(const WorkerProcess::Work& work,
                            const std::function<bool()>& must_stop) {
  std::string last;
  if (must_stop()) return last;
  const WorkerProcess worker(work);
  while (wait_for_any({&worker}, must_stop)) {
    std::optional<std::string> message = worker.socket().receive();
    if (!message) break;
    last = std::move(*message);
  }
  return last;
}

}  // namespace seedbed
