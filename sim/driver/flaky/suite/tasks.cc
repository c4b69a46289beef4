#include "sim/driver/flaky/suite/tasks.h"

#include <list>

#include "sim/os/process/usage_clock.h"

namespace seedbed {
namespace {

struct RunningTask {
  // An empty message says that the work is complete.
  explicit RunningTask(const WorkerTask& own)
      : task(own), process([&](const MessageSocket& parent) {
          own.work(parent);
          parent.send("");
        }) {}

  const WorkerTask& task;
  WorkerProcess process;
  UsageClock usage{std::chrono::milliseconds(200)};  // since its last message
};

}  // namespace

void run_tasks(const std::vector<WorkerTask>& tasks, const TaskLimits& limits) {
  std::list<RunningTask> running;
  size_t next = 0;
  while ((next < tasks.size() || !running.empty()) && !limits.must_stop(next - running.size())) {
    while (next < tasks.size() && running.size() < limits.workers)
      running.emplace_back(tasks[next++]);
    std::vector<const WorkerProcess*> workers;
    for (const RunningTask& one : running) workers.push_back(&one.process);
    const Duration until = coarse_real_time() + 50ms;
    if (const auto ready = wait_for_any(workers, [&] { return coarse_real_time() >= until; })) {
      const auto one = std::next(running.begin(), static_cast<ptrdiff_t>(*ready));
      const std::optional<std::string> text = one->process.socket().receive();
      if (text && !text->empty()) {
        one->task.take_message(*text);
        one->usage = UsageClock(one->usage.period());
      } else {
        if (!text) one->task.note_loss();
        one->process.finish();
        running.erase(one);
      }
    }
    running.remove_if([&](RunningTask& one) {
      if (one.usage.is_due()) one.usage.add(usage_of_trees({one.process.pid()}));
      if (one.usage.used() <= limits.silence) return false;
      one.task.note_loss();
      return true;
    });
  }
  for (const RunningTask& one : running) one.task.note_loss();
  for (; next < tasks.size(); ++next) tasks[next].note_loss();
}

}  // namespace seedbed
