// Waiting for processes: wait(2) and pidfd_open(2).
#include <poll.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <climits>

#include "sim/os/supervisor/calls/processes.h"
#include "sim/os/supervisor/signals.h"

namespace seedbed::guest {
namespace {

constexpr int kWaitForPidfd = 3;  // P_PIDFD
constexpr uint32_t kCommonWaitOptions =
    WNOHANG | WUNTRACED | WCONTINUED | __WALL | __WCLONE | __WNOTHREAD;

class ProcessDescription final : public Description {
 public:
  ProcessDescription(const Kernel& kernel, int process) : kernel_(kernel), process_(process) {
    flags = O_RDWR;
  }

  int process() const { return process_; }
  uint32_t events(const Thread& /*poller*/) const override {
    return has_ended() ? POLLIN | POLLRDNORM : 0;
  }
  uint64_t wakeups() const override { return has_ended() ? 1 : 0; }

 private:
  bool has_ended() const {
    const Process* const found = kernel_.find_process(process_);
    return found == nullptr || found->status;
  }

  const Kernel& kernel_;
  int process_;
};

struct ChildWait {
  bool has(uint32_t option) const { return (options & option) != 0; }

  int selector = -1;  // as the first argument of wait4(2)
  int options = 0;
  int64_t without_news = 0;  // the result with WNOHANG
  std::function<int64_t(const Process& child, int status)> report;
};

bool is_awaited(const Call& call, const ChildWait& wait, const Process& child) {
  if (child.parent != call.process.id || (child.status && !wait.has(WEXITED))) return false;
  if (wait.has(__WNOTHREAD) && child.parent_thread != call.thread.id) return false;
  if (!wait.has(__WALL) && wait.has(__WCLONE) == (child.exit_signal == SIGCHLD)) return false;
  return wait.selector == -1 || child.id == wait.selector ||
         child.group == (wait.selector == 0 ? call.process.group : -wait.selector);
}

Outcome collect_child(const Call& call, const ChildWait& wait) {
  bool has_child = false;
  for (const auto& child : call.kernel.processes) {
    if (!is_awaited(call, wait, *child)) continue;
    has_child = true;
    const bool has_job_news =
        child->job_status && wait.has(child->is_stopped ? WUNTRACED : WCONTINUED);
    if (!child->status && !has_job_news) continue;
    const int64_t result = wait.report(*child, child->status ? *child->status : *child->job_status);
    if (wait.has(WNOWAIT)) return result;
    child->job_status.reset();
    if (child->status) child->parent = call.kernel.outside_parent();
    call.kernel.needs_sweep = true;
    return result;
  }
  return has_child ? std::nullopt : Outcome(-ECHILD);
}

Outcome wait_for_child(const Call& call, const ChildWait& wait) {
  return call.wait(
      {.attempt = [=] { return collect_child(call, wait); },
       .deadline = wait.has(WNOHANG) ? std::optional(call.kernel.after({})) : std::nullopt,
       .on_timeout = wait.without_news,
       .on_signal = Wait::OnSignal::kRestart});
}

Outcome sys_wait4(const Call& call) {
  if (call.integer(0) == INT_MIN) return -ESRCH;
  ChildWait wait{.selector = call.integer(0),
                 .options = call.flags(2, kCommonWaitOptions) | WEXITED};
  wait.report = [call](const Process& child, int status) {
    call.write(call[1], status);
    call.write(call[3], rusage{});
    return child.id;
  };
  return wait_for_child(call, wait);
}

Outcome sys_waitid(const Call& call) {
  const int kind = call.integer(0);
  const int id = call.integer(1);
  ChildWait wait{.options = call.flags(3, kCommonWaitOptions | WEXITED | WNOWAIT)};
  if (!wait.has(WEXITED | WSTOPPED | WCONTINUED)) return -EINVAL;
  if (kind == P_PID && id > 0) {
    wait.selector = id;
  } else if (kind == P_PGID && id >= 0) {
    wait.selector = -id;
  } else if (kind == kWaitForPidfd && id >= 0) {
    wait.selector = process_of_pidfd(call, id);
    if ((call.description(id)->flags & O_NONBLOCK) != 0 && !wait.has(WNOHANG)) {
      wait.options |= WNOHANG;
      wait.without_news = -EAGAIN;
    }
  } else if (kind != P_ALL) {
    return -EINVAL;
  }
  call.write(call[2], siginfo_t{});
  wait.report = [call](const Process& child, int status) {
    call.write(call[2], signal_of_child(child, status));
    call.write(call[4], rusage{});
    return 0;
  };
  return wait_for_child(call, wait);
}

Outcome sys_pidfd_open(const Call& call) {
  const int id = call.integer(0);
  const int flags = call.flags(1, O_NONBLOCK);
  if (id <= 0 || named_process(call, id).id != id) return -EINVAL;
  return install_pidfd(call, id, flags);
}

}  // namespace

int64_t install_pidfd(const Call& call, int id, int flags) {
  return call.install(std::make_shared<ProcessDescription>(call.kernel, id), flags | O_CLOEXEC);
}

int process_of_pidfd(const Call& call, int descriptor) {
  const Description& description = *call.description(descriptor);
  if (const auto* pidfd = dynamic_cast<const ProcessDescription*>(&description))
    return pidfd->process();
  // Linux also takes a directory /proc/PID.
  const Location* const file = description.location();
  if (file == nullptr || directory_of(file->path) != "/proc") throw CallError{EBADF};
  const int id = std::atoi(file->path.c_str() + file->path.rfind('/') + 1);
  if (id == 0) throw CallError{EBADF};
  return id;
}

Family wait_calls() {
  return {{"wait4", sys_wait4}, {"waitid", sys_waitid}, {"pidfd_open", sys_pidfd_open}};
}

}  // namespace seedbed::guest
