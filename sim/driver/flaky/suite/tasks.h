// Runs a list of tasks in a limited number of worker processes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/core/time.h"
#include "sim/explore/worker_process.h"

namespace seedbed {

struct WorkerTask {
  WorkerProcess::Work work;
  std::function<void(const std::string&)> take_message;
  // Called if the work was cut short: by a limit, by an error or by the caller.
  std::function<void()> note_loss;
};

struct TaskLimits {
  size_t workers = 1;
  Duration silence{};  // the processor time and sleep after which a task without a message is ended
  // Asked several times a second, with the number of tasks that have ended.
  std::function<bool(size_t ended)> must_stop;
};

// Blocks, and forks.
void run_tasks(const std::vector<WorkerTask>& tasks, const TaskLimits& limits);

}  // namespace seedbed
