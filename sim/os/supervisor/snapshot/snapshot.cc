#include "sim/os/supervisor/snapshot/snapshot.h"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/process/message_socket.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/supervisor/snapshot/saved_programs.h"
#include "sim/os/supervisor/trace/affinity.h"

namespace seedbed::guest {
namespace {

// Messages between the caller and the processes of its snapshot.
class SnapshotLink {
 public:
  enum Kind : char { kData, kObstacle };  // the last byte of a message

  explicit SnapshotLink(int socket) : socket_{socket} {}

  // Blocks. A failure shows in the next receive().
  void send(const std::string& bytes, Kind kind = kData) const {
    socket_.send(bytes + static_cast<char>(kind));
  }

  // Blocks. Throws an obstacle as std::runtime_error.
  std::string receive() const {
    std::string bytes = socket_.receive().value_or("");
    if (bytes.empty()) throw std::runtime_error("a process of the snapshot has died");
    const char kind = bytes.back();
    bytes.pop_back();
    if (kind == kObstacle) throw std::runtime_error(bytes);
    CHECK(kind == kData);
    return bytes;
  }

  // Starts a process that does `work`, and sends what it throws. The process gets `signal` when the
  // caller ends.
  pid_t spawn(int signal, const std::function<void()>& work) const {
    const pid_t parent = getpid();
    const pid_t child = fork();
    if (child < 0) send("the system refuses another process", kObstacle);
    if (child != 0) return child;
    prctl(PR_SET_PDEATHSIG, signal);
    try {
      if (getppid() == parent) work();
      _exit(0);
    } catch (const std::exception& error) {
      send(error.what(), kObstacle);
    } catch (const CallError&) {
      send("the memory of a program is out of reach", kObstacle);
    }
    _exit(1);
  }

 private:
  MessageSocket socket_;
};

// Blocks. Also reaps the programs of all levels, which are children of the first holder.
bool branch_succeeds(pid_t branch) {
  int status = 0;
  for (pid_t ended = 0; ended != branch;) {
    ended = waitpid(-1, &status, __WALL);
    if (ended < 0 && errno != EINTR) return false;
  }
  while (waitpid(-1, nullptr, __WALL | WNOHANG) > 0) {
  }
  return status == 0;
}

// The last byte of a request.
enum SnapshotCommand : char { kBranch, kDescend, kAscend };

void kill_own_programs() {
  for (const Kernel* kernel : own_kernels()) kernel->kill_processes();
}

// Only the deepest holder reads the socket, because each of the others waits for its branch.
// Returns true for kAscend, and false when a branch has failed.
bool serve_branches(const SnapshotLink& link, SavedPrograms& programs,
                    const Snapshot::RunBranch& run_branch) {
  link.send(std::to_string(programs.bytes()));
  for (;;) {
    release_supervisor();
    std::string request = link.receive();
    const char command = request.back();
    request.pop_back();
    if (command == kAscend) return true;
    pin_supervisor();
    programs.prepare_branch();
    const pid_t branch = link.spawn(SIGKILL, [&] {
      programs.enter_branch();
      link.send(run_branch(request));
      if (command == kDescend) {
        SavedPrograms deeper = programs.save_branch();
        if (!serve_branches(link, deeper, run_branch)) _exit(1);
      }
      kill_own_programs();
    });
    if (branch < 0 || !branch_succeeds(branch)) return false;
    link.send("");  // the branch is reaped, so the caller can count all of its time
  }
}

sigset_t signals_of_janitor() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGTERM, SIGHUP, SIGCHLD}) sigaddset(&signals, number);
  return signals;
}

// Blocks. signals_of_janitor() must be blocked.
void work_as_janitor(const SnapshotLink& link, const std::function<void(SavedFiles&)>& hold) {
  setpgid(0, 0);  // this process cleans up, so it must survive a signal to the caller's group
  adopt_orphans();
  std::error_code error;
  const std::filesystem::path root = canonical(TemporaryRoot::path(error), error);
  const std::string folder = error ? "" : make_unique_folder(root, "seedbed-snapshot");
  if (folder.empty()) throw std::runtime_error("no temporary folder can be created (set TMPDIR)");
  const sigset_t signals = signals_of_janitor();
  const pid_t holder = link.spawn(SIGKILL, [&] {
    sigprocmask(SIG_UNBLOCK, &signals, nullptr);
    SavedFiles files(folder);
    hold(files);
  });
  for (bool holds = holder > 0; holds;) {
    int number = 0;
    holds = sigwait(&signals, &number) == 0 && number == SIGCHLD;
    for (pid_t ended = 0; (ended = waitpid(-1, nullptr, WNOHANG)) > 0;) holds &= ended != holder;
  }
  end_own_descendants();
  std::filesystem::remove_all(folder, error);
}

}  // namespace

Snapshot::Snapshot(const RunPrefix& run_prefix, const RunBranch& run_branch, size_t max_bytes)
    : owner_(getpid()) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::system_error(errno, std::generic_category(), "socketpair");
  socket_ = ends[0];
  const SnapshotLink link(ends[1]);
  const auto hold = [&](SavedFiles& files) {
    run_prefix();
    SavedPrograms programs(files, max_bytes);
    serve_branches(link, programs, run_branch);
  };
  release_supervisor();
  std::fflush(nullptr);
  const sigset_t signals = signals_of_janitor();
  sigset_t before;
  sigprocmask(SIG_BLOCK, &signals, &before);
  janitor_ = link.spawn(SIGTERM, [&] { work_as_janitor(link, hold); });
  sigprocmask(SIG_SETMASK, &before, nullptr);
  close(ends[1]);
  try {
    bytes_.push_back(std::stoull(SnapshotLink(socket_).receive()));
  } catch (const std::runtime_error&) {
    end();
    throw;
  }
}

void Snapshot::end() const {
  close(socket_);
  if (!is_ours() || janitor_ < 0 || waitpid(janitor_, nullptr, WNOHANG) != 0) return;
  kill(janitor_, SIGTERM);
  Tracee::reap(janitor_);
}

bool Snapshot::is_ours() const { return getpid() == owner_; }

std::string Snapshot::branch(const std::string& request) const {
  CHECK(is_ours());
  const SnapshotLink link(socket_);
  link.send(request + static_cast<char>(kBranch));
  std::string reply = link.receive();
  link.receive();
  return reply;
}

std::string Snapshot::descend(const std::string& request) {
  CHECK(is_ours());
  const SnapshotLink link(socket_);
  link.send(request + static_cast<char>(kDescend));
  std::string reply = link.receive();
  bytes_.push_back(std::stoull(link.receive()));
  return reply;
}

void Snapshot::ascend() {
  CHECK(is_ours() && bytes_.size() > 1);
  bytes_.pop_back();
  const SnapshotLink link(socket_);
  link.send({kAscend});
  link.receive();
}

void vary_entropy(uint64_t seed) {
  for (Kernel* kernel : own_kernels()) kernel->entropy = mix(kernel->entropy, scramble(seed));
}

}  // namespace seedbed::guest
