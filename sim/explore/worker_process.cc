#include "sim/explore/worker_process.h"

#include <sys/fcntl.h>
#include <sys/poll.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/core/crash/last_words.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {
namespace {

std::string make_worker_folder() {
  std::error_code error;
  const std::filesystem::path root = TemporaryRoot::path(error);
  return error ? "" : make_unique_folder(root, "seedbed");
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

}  // namespace

WorkerProcess::WorkerProcess(const Work& work)
    : folder_(make_worker_folder()), fork_([&](const MessageSocket& parent) {
        if (!folder_.empty()) TemporaryRoot::move_to(folder_);
        become_child();
        // timeout(1) signals the whole group. Only the parent decides what follows.
        std::signal(SIGTERM, [](int) {});
        leave_last_words();
        const TurnWatch watch;
        work(parent);
      }) {}

WorkerProcess::~WorkerProcess() {
  if (pid() > 0) kill(pid(), SIGKILL);  // the kernel then kills its programs
  finish();
  if (!folder_.empty()) remove_worker_folder(folder_);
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
