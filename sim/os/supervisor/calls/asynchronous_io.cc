// io_setup(2) and its family. As in Linux, syncs and the transfers of files with O_DIRECT go on in
// the background (io_workers.h). io_submit(2) carries out the other requests itself, in order. A
// thread that had to wait for the disk repeats the call, which then goes on with the next request.
#include <fmt/format.h>

#include <algorithm>

#include "sim/os/supervisor/calls/io_workers.h"
#include "sim/os/supervisor/calls/table.h"

namespace seedbed::guest {
namespace {

// As in <linux/aio_abi.h>, whose macros clash with those of the C library.
struct IoRequest {
  enum Operation : uint16_t {
    kRead,
    kWrite,
    kSync,
    kDataSync,
    kPoll = 5,
    kReadMany = 7,
    kWriteMany
  };
  static constexpr uint32_t kHasEventCounter = 1;

  bool reads() const { return operation == kRead || operation == kReadMany; }
  bool writes() const { return operation == kWrite || operation == kWriteMany; }
  bool syncs() const { return operation == kSync || operation == kDataSync; }

  uint64_t data;
  uint32_t key;
  uint32_t transfer_flags;
  Operation operation;
  int16_t priority;
  int descriptor;
  Address buffer;
  uint64_t size;
  int64_t offset;
  uint64_t reserved;
  uint32_t flags;
  int event_counter;
};

struct IoEvent {
  uint64_t data = 0;
  Address request = 0;
  int64_t result = 0;
  int64_t second_result = 0;
};

constexpr size_t kMaxIoEvents = 65536;  // fs.aio-max-nr
constexpr size_t kIoRingHeaderBytes = 32;

IoContext& io_context_of(const Call& call) {
  const auto found = call.process.io_contexts.find(call[0]);
  if (found == call.process.io_contexts.end() || found->second.is_destroyed)
    throw CallError{EINVAL};
  return found->second;
}

// libaio reads the memory at a context's id, and asks the kernel unless it finds a ring there.
// So the ids are addresses that every process can read.
Outcome sys_io_setup(const Call& call) {
  if (call.read<Address>(call[1]) != 0 || call.integer(0) <= 0) return -EINVAL;
  const auto wanted = static_cast<size_t>(call.integer(0));
  Address id = kVdsoAddress;
  while (call.process.io_contexts.contains(id)) id += sizeof(Address);
  if (wanted > kMaxIoEvents || id + kIoRingHeaderBytes > kVdsoAddress + kVdsoBytes) return -EAGAIN;
  call.write(call[1], id);
  // Linux doubles the size, and fills at least a page.
  call.process.io_contexts[id] = {.capacity = std::max(2 * wanted, kPageBytes / sizeof(IoEvent))};
  return 0;
}

Outcome sys_io_destroy(const Call& call) {
  IoContext& context = io_context_of(call);
  context.is_destroyed = true;
  const auto attempt = [call, &context]() -> Outcome {
    if (!context.workers.empty()) return std::nullopt;
    call.process.io_contexts.erase(call[0]);
    return 0;
  };
  if (const Outcome result = attempt()) return result;
  return call.wait({.attempt = attempt, .on_signal = Wait::OnSignal::kGoOn});
}

Address next_io_request(const Call& call) {
  return call.read<Address>(call[2] +
                            io_context_of(call).submitted[call.thread.id] * sizeof(Address));
}

// Throws the errors that io_submit(2) returns itself. The others go into the request's event.
void check_io_request(const Call& call, const IoRequest& request) {
  const IoContext& context = io_context_of(call);
  if (context.events.size() / sizeof(IoEvent) + context.workers.size() >= context.capacity)
    throw CallError{EAGAIN};
  const std::shared_ptr<OpenFile> file = open_file_of(call, request.descriptor);
  if (request.operation == IoRequest::kPoll) call.refuse("IOCB_CMD_POLL", EINVAL);
  if (file == nullptr) call.refuse("not a file", EINVAL);
  if ((request.flags & IoRequest::kHasEventCounter) != 0 &&
      call.description(request.event_counter)->type() != 0)
    throw CallError{EINVAL};
  if ((request.reads() && !file->can_read()) || (request.writes() && !file->can_write()))
    throw CallError{EBADF};
  const bool is_valid =
      request.syncs()
          ? (request.buffer | request.size | request.offset | request.transfer_flags) == 0
          : (request.reads() || request.writes()) && request.offset >= 0;
  if (!is_valid || request.reserved != 0) throw CallError{EINVAL};
  if (const uint32_t unknown = request.transfer_flags & ~(kTransferFlags | RWF_NOWAIT))
    call.refuse(fmt::format("flags {:#x}", unknown), EOPNOTSUPP);
}

IoWork work_of(const Call& call, const IoRequest& request) {
  using enum IoWork::Kind;
  IoWork work{.file = open_file_of(call, request.descriptor),
              .offset = static_cast<uint64_t>(request.offset),
              .write_flags = static_cast<int>(request.transfer_flags)};
  if (work.file == nullptr) throw CallError{EBADF};
  if (request.syncs()) {
    work.kind = request.operation == IoRequest::kSync ? kSync : kDataSync;
    return work;
  }
  work.kind = request.reads() ? kRead : kWrite;
  work.buffers = request.operation >= IoRequest::kReadMany
                     ? read_buffers(call, request.buffer, request.size)
                     : Buffers{{request.buffer, request.size}};
  return work;
}

// A handler of its own, because the disk runs it again when the thread's turn has come.
Outcome carry_out_io_request(const Call& call) {
  return work_of(call, call.read<IoRequest>(next_io_request(call))).carry_out(call);
}

// Linux decides in io_submit(2) where an append goes, and whether a write raises SIGXFSZ.
bool completes_later(const Call& call, const IoRequest& request) {
  if (request.syncs()) return true;
  const std::shared_ptr<OpenFile> file = open_file_of(call, request.descriptor);
  if ((file->flags & O_DIRECT) == 0) return false;
  return request.reads() ||
         (!file->appends(static_cast<int>(request.transfer_flags)) &&
          static_cast<rlim_t>(request.offset) < call.process.limits[RLIMIT_FSIZE].rlim_cur);
}

// `counter` is an eventfd(2), or null.
void add_io_event(const Call& call, IoContext& context, const IoEvent& event,
                  Description* counter) {
  context.events.append(reinterpret_cast<const char*>(&event), sizeof(event));
  const uint64_t one = 1;
  if (counter != nullptr)
    counter->write(call.thread, {reinterpret_cast<const char*>(&one), sizeof(one)});
}

// Returns nothing if the thread waits, kRestartCall if it must repeat the request, and otherwise 0.
Outcome submit_io_request(const Call& call) {
  const Address address = next_io_request(call);
  const auto request = call.read<IoRequest>(address);
  check_io_request(call, request);
  const std::shared_ptr<Description> counter = (request.flags & IoRequest::kHasEventCounter) != 0
                                                   ? call.description(request.event_counter)
                                                   : nullptr;
  if (completes_later(call, request)) {
    IoContext& context = io_context_of(call);
    const uint64_t number = ++context.workers_made;
    std::shared_ptr<IoWorker> worker = start_io_worker(
        call, work_of(call, request), [=, &context](const Call& own, int64_t result) {
          add_io_event(own, context, {request.data, address, result}, counter.get());
          context.workers.erase(number);
        });
    context.workers[number] = std::move(worker);
    ++context.submitted[call.thread.id];
    return 0;
  }
  const auto complete = [=](Outcome result) -> Outcome {
    if (!result || result == kRestartCall) return result;
    IoContext& context = io_context_of(call);
    add_io_event(call, context, {request.data, address, *result}, counter.get());
    ++context.submitted[call.thread.id];
    return 0;
  };
  Call part = call;
  part.handler = carry_out_io_request;
  if (const Outcome result = complete(part.dispatch())) return result;
  call.thread.wait.attempt = [complete, attempt = call.thread.wait.attempt] {
    const auto own_copy = complete;  // the attempt may replace the thread's Wait
    return own_copy(attempt()) ? Outcome(kRestartCall) : std::nullopt;
  };
  return std::nullopt;
}

Outcome sys_io_submit(const Call& call) {
  std::map<int, int64_t>& submitted = io_context_of(call).submitted;
  const auto count = static_cast<int64_t>(call[1]);
  int error = count < 0 ? EINVAL : 0;
  try {
    while (submitted[call.thread.id] < count) {
      if (const Outcome result = submit_io_request(call); result != 0) return result;
    }
  } catch (const CallError& refusal) {
    error = refusal.number;
  }
  const int64_t done = submitted.extract(call.thread.id).mapped();
  return done > 0 ? done : -error;
}

Outcome wait_for_io_events(const Call& call, Address mask) {
  io_context_of(call);
  if (static_cast<int64_t>(call[2]) < 0 || call[1] > call[2]) return -EINVAL;
  const auto take = [call](uint64_t least) -> Outcome {
    std::string& events = io_context_of(call).events;
    const size_t count = std::min<size_t>(events.size() / sizeof(IoEvent), call[2]);
    if (count == 0 || count < least) return std::nullopt;
    call.write_bytes(call[3], std::string_view(events).substr(0, count * sizeof(IoEvent)));
    events.erase(0, count * sizeof(IoEvent));
    return count;
  };
  const std::optional<Deadline> deadline =
      call[1] == 0 ? call.kernel.after({}) : call.read_timeout(call[4]);
  const auto attempt = [=] {
    return take(deadline && call.kernel.time_until(*deadline) <= Duration::zero() ? 1 : call[1]);
  };
  return call.wait({.attempt = attempt, .deadline = deadline, .mask = mask});
}

Outcome sys_io_getevents(const Call& call) { return wait_for_io_events(call, 0); }

Outcome sys_io_pgetevents(const Call& call) {
  return wait_for_io_events(call, call[5] == 0 ? 0 : call.read<Address>(call[5]));
}

// Linux cannot cancel the requests for files either.
Outcome sys_io_cancel(const Call& call) {
  io_context_of(call);
  return -EINVAL;
}

}  // namespace

Family asynchronous_io_calls() {
  return {{"io_setup", sys_io_setup},           {"io_destroy", sys_io_destroy},
          {"io_submit", sys_io_submit},         {"io_getevents", sys_io_getevents},
          {"io_pgetevents", sys_io_pgetevents}, {"io_cancel", sys_io_cancel}};
}

}  // namespace seedbed::guest
