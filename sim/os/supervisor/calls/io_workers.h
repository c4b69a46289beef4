// IoWorker: a request of io_submit(2) that goes on after that call has returned. The request waits
// for a time that the seed decides, and only then touches its buffers and its file.
//
//   context.workers.push_back(start_io_worker(call, std::move(work)));
//   run_io_workers(kernel);   // the scheduler, before it looks which waits can end
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "sim/os/supervisor/calls/io.h"

namespace seedbed::guest {

// What a request does. It holds its file, because the program may close the descriptor.
struct IoWork {
  enum class Kind { kRead, kWrite, kSync, kDataSync };

  // Blocks the caller of `call`, as a handler does.
  Outcome carry_out(const Call& call) const;

  Kind kind = Kind::kRead;
  std::shared_ptr<OpenFile> file;
  Buffers buffers = {};
  uint64_t offset = 0;
  int write_flags = 0;  // of pwritev2(2)
};

// Gets the result of a request, or its negative errno.
using IoCompletion = std::function<void(const Call& call, int64_t result)>;

// The request goes on while the caller keeps the worker. The worker belongs to the process of
// `call`, and must not outlive it.
std::shared_ptr<IoWorker> start_io_worker(const Call& call, IoWork work, IoCompletion complete);

// Takes each request whose time has come as far as the disk allows.
void run_io_workers(Kernel& kernel);

// Call it before `process` loses its memory. Linux would wait for the requests of the process, so
// its pending writes reach the page cache now. They become no more durable than other writes.
void store_pending_writes(Kernel& kernel, Process& process);

}  // namespace seedbed::guest
