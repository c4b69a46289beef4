// Invariants:
// 1. A worker is a Thread only so that it can wait for the disk as a system call does. It never
//    runs, is in neither Kernel::threads nor Kernel::index, and gets no signal. Its id is
//    negative.
// 2. A worker has a timer until its time has come, and is then in Kernel::io_workers until it ends.
#include "sim/os/supervisor/calls/io_workers.h"

#include <utility>
#include <vector>

#include "sim/core/check.h"

namespace seedbed::guest {

struct IoWorker : Thread {
  IoWorker(Process& owner, int own_id) : Thread(owner, own_id, owner.host_id) {}

  IoWork work;
  IoCompletion complete;
  std::shared_ptr<Timer> timer;
};

namespace {

// The first thread of a process may have ended, and its memory is then out of reach by that id.
void find_memory_for(const Kernel& kernel, IoWorker& worker) {
  const std::vector<Thread*> threads = kernel.threads_of(worker.process);
  if (!threads.empty()) worker.tracee = Tracee(threads.front()->tracee.id());
}

Outcome handle_io_work(const Call& call) {
  auto& worker = static_cast<IoWorker&>(call.thread);
  find_memory_for(call.kernel, worker);
  return worker.work.carry_out(call);
}

// Returns nothing while the request waits for the disk.
Outcome continue_io_work(const Call& call) {
  Outcome result = kRestartCall;
  try {
    if (call.thread.state == Thread::State::kWaiting) result = call.thread.wait.attempt();
  } catch (const CallError& error) {
    result = -error.number;
  }
  while (result == kRestartCall) {
    call.thread.wait = {};
    result = call.dispatch();
  }
  return result;
}

// Returns true if the request has ended.
bool run_io_worker(Kernel& kernel, IoWorker& worker) {
  Call call(kernel, worker, {});
  call.handler = handle_io_work;
  const Outcome result = continue_io_work(call);
  if (!result) return false;
  worker.wait = {};
  worker.state = Thread::State::kFinished;
  ++kernel.progress_without_call;
  worker.complete(call, *result);
  return true;
}

}  // namespace

Outcome IoWork::carry_out(const Call& call) const {
  file->follow_copy(call);
  if (kind == Kind::kRead) return read_open_file(call, file, buffers, offset);
  if (kind == Kind::kWrite) return write_open_file(call, file, buffers, offset, write_flags);
  return file->handle().sync(call, kind == Kind::kSync ? SyncKind::kFile : SyncKind::kData);
}

std::shared_ptr<IoWorker> start_io_worker(const Call& call, IoWork work, IoCompletion complete) {
  Kernel& kernel = call.kernel;
  auto worker = std::make_shared<IoWorker>(call.process, -++kernel.io_workers_made);
  worker->work = std::move(work);
  worker->complete = std::move(complete);
  worker->timer = kernel.add_timer([&kernel, weak = std::weak_ptr(worker)](uint64_t /*count*/) {
    kernel.io_workers.push_back(weak);
  });
  worker->timer->next = kernel.after(kernel.port->choose_io_delay());
  return worker;
}

void run_io_workers(Kernel& kernel) {
  // The end of a request can give the disk to one that comes earlier in the list.
  for (bool has_ended_one = !kernel.io_workers.empty(); std::exchange(has_ended_one, false);) {
    std::erase_if(kernel.io_workers, [&](const std::weak_ptr<IoWorker>& weak) {
      const std::shared_ptr<IoWorker> worker = weak.lock();
      if (worker == nullptr) return true;
      CHECK(worker->state != Thread::State::kFinished);
      if (!run_io_worker(kernel, *worker)) return false;
      return has_ended_one = true;
    });
  }
}

void store_pending_writes(Kernel& kernel, Process& process) {
  for (const auto& [id, context] : process.io_contexts) {
    for (const auto& [number, worker] : context.workers) {
      if (worker->work.kind != IoWork::Kind::kWrite) continue;
      IoWork write = worker->work;
      write.write_flags |= kWriteAtOnce;
      find_memory_for(kernel, *worker);
      try {
        write.carry_out({kernel, *worker, {}});
      } catch (const CallError&) {
        // The request has failed, and no program is left to be told.
      }
    }
  }
}

}  // namespace seedbed::guest
