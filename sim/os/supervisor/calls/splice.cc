// sendfile(2), splice(2), tee(2) and copy_file_range(2). Each looks at the bytes of its source, and
// then takes only as many as its sink has accepted.
#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/calls/sockets.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"

namespace seedbed::guest {
namespace {

constexpr uint32_t kSpliceFlags = SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT;
constexpr size_t kSpliceChunkBytes = 64 << 10;

// The source or sink of a transfer. At most one of `file`, `pipe` and `socket` is set.
struct SpliceEnd {
  SpliceEnd(const Call& call, int descriptor, Address offset, int splice_flags = 0)
      : description(call.description(descriptor)),
        file(open_file_of(call, descriptor)),
        pipe(description->as_pipe() == nullptr ? nullptr : description->as_pipe()->channel().get()),
        socket(dynamic_cast<net::Socket*>(description.get())),
        offset_at(offset),
        may_wait((description->flags & O_NONBLOCK) == 0 &&
                 (pipe == nullptr || (splice_flags & SPLICE_F_NONBLOCK) == 0)) {
    if (offset_at != 0) start = call.read<uint64_t>(offset_at);
  }

  uint64_t offset() const { return start.value_or(file->position); }
  void advance_offset(const Call& call, size_t count) {
    if (start) call.write(offset_at, *start += count);
  }
  bool is_ready(const Call& call, uint32_t event) const {
    return (description->events(call.thread) & (event | POLLERR | POLLHUP)) != 0;
  }

  // As Description::read(), but the bytes stay until take().
  int64_t peek(const Call& call, size_t max_bytes, std::string& bytes) const {
    if (file != nullptr) {
      bytes = file->handle().read(call, {offset(), max_bytes});
    } else if (pipe != nullptr) {
      if (pipe->unread().empty() && !pipe->writer_closed) return -EAGAIN;
      bytes = pipe->peek(max_bytes);
    } else {
      net::Message message;
      if (const int64_t result = socket->receive(max_bytes, true, message); result < 0)
        return result;
      bytes = std::move(message.bytes);
    }
    return std::ssize(bytes);
  }

  void take(const Call& call, size_t count) {
    if (file != nullptr) file->note_read(call, start, count);
    if (pipe != nullptr) pipe->take(count);
    if (net::Message message; socket != nullptr) socket->receive(count, false, message);
    advance_offset(call, count);
  }

  std::shared_ptr<Description> description;
  std::shared_ptr<OpenFile> file;
  Channel* pipe;
  net::Socket* socket;
  Address offset_at;  // in the program; 0: none
  Start start;
  bool may_wait;
};

struct Splice {
  SpliceEnd source;
  SpliceEnd sink;
  size_t size = 0;
  bool keeps_source = false;  // tee(2)
  size_t done = 0;

  Outcome partial() const { return done > 0 ? Outcome(done) : std::nullopt; }
};

Outcome splice_to_file(const Call& call, Splice splice) {
  std::string bytes;
  const int64_t result = splice.source.peek(call, splice.size, bytes);
  if (result == -EAGAIN && splice.source.may_wait) {
    return call.wait({.attempt =
                          [=] {
                            return splice.source.is_ready(call, POLLIN) ? Outcome(kRestartCall)
                                                                        : std::nullopt;
                          },
                      .on_signal = Wait::OnSignal::kRestart});
  }
  if (result <= 0) return result == -EAGAIN ? call.fruitless(result) : result;
  return write_to_file(call, splice.sink.file, std::move(bytes), splice.sink.start, 0,
                       [=](int64_t written) mutable {
                         splice.source.take(call, written);
                         splice.sink.advance_offset(call, written);
                         return written;
                       });
}

// Moves what can move now to a pipe or socket. Returns nothing if the call has to wait.
Outcome continue_splice(const Call& call, Splice& splice) {
  const SpliceEnd& sink = splice.sink;
  while (splice.done < splice.size) {
    const size_t room =
        sink.pipe == nullptr ? kSpliceChunkBytes : std::max<size_t>(sink.pipe->room(), 1);
    std::string bytes;
    int64_t result = splice.source.peek(call, std::min(splice.size - splice.done, room), bytes);
    if (result == -EAGAIN && splice.source.may_wait) return splice.partial();
    if (result == 0 && sink.pipe != nullptr && sink.pipe->reader_closed) {
      call.raise(SIGPIPE);
      return -EPIPE;
    }
    if (result <= 0) return splice.partial().value_or(result);
    call.log_output(*sink.description, bytes);
    result = sink.pipe == nullptr ? sink.socket->send(bytes, {})
                                  : sink.description->write(call.thread, bytes);
    if (result == -EAGAIN && sink.may_wait) return std::nullopt;
    if (result == -EPIPE && splice.done == 0) call.raise(SIGPIPE);
    if (result < 0) return splice.partial().value_or(result);
    if (!splice.keeps_source) splice.source.take(call, result);
    splice.done += result;
    if (sink.pipe != nullptr) break;
  }
  return splice.done;
}

Outcome splice_to_stream(const Call& call, const std::shared_ptr<Splice>& splice) {
  if (const Outcome result = continue_splice(call, *splice))
    return result == -EAGAIN ? call.fruitless(-EAGAIN) : result;
  const net::Socket* const from = splice->source.socket;
  const net::Socket* const to = splice->sink.socket;
  const Duration timeout = to != nullptr     ? to->options.send_timeout
                           : from != nullptr ? from->options.receive_timeout
                                             : Duration::zero();
  const auto attempt = [=]() -> Outcome {
    if (!splice->sink.is_ready(call, POLLOUT)) return std::nullopt;
    const Outcome result = continue_splice(call, *splice);
    call.thread.wait.on_timeout = splice->partial().value_or(-EAGAIN);
    return result;
  };
  return wait_on_socket(call, timeout,
                        {.attempt = attempt,
                         .on_timeout = splice->partial().value_or(-EAGAIN),
                         .interrupted = [splice] { return splice->partial(); }});
}

void require_directions(const Splice& splice) {
  if (!splice.source.description->can_read() || !splice.sink.description->can_write())
    throw CallError{EBADF};
}

Outcome run_splice(const Call& call, Splice splice) {
  for (const SpliceEnd* end : {&splice.source, &splice.sink}) {
    const mode_t type = end->description->type();
    if (type == 0 || S_ISDIR(type) || end->start > uint64_t{INT64_MAX} ||
        (end->start && !end->file))
      return -EINVAL;
  }
  if (splice.sink.pipe == nullptr ? (splice.sink.description->flags & O_APPEND) != 0
                                  : splice.sink.pipe == splice.source.pipe)
    return -EINVAL;
  splice.size = std::min(splice.size, kMaxTransferBytes);
  if (const std::shared_ptr<OpenFile>& file = splice.source.file) {
    if (S_ISCHR(file->type()))
      splice.size = std::min(splice.size, kSpliceChunkBytes);  // it is endless
    const ByteRange range{splice.source.offset(), splice.size};
    if (!file->handle().is_cached(range)) return file->handle().load(call, range);
  }
  if (splice.sink.file != nullptr) return splice_to_file(call, std::move(splice));
  return splice_to_stream(call, std::make_shared<Splice>(std::move(splice)));
}

Outcome sys_sendfile(const Call& call) {
  const Splice splice{{call, call.integer(1), call[2]}, {call, call.integer(0), 0}, call[3]};
  if (splice.source.description->can_read() && splice.source.start && !splice.source.file)
    return -ESPIPE;
  require_directions(splice);
  const bool is_from_socket_to_pipe =
      splice.source.socket != nullptr && splice.sink.pipe != nullptr;
  return splice.source.file != nullptr || is_from_socket_to_pipe ? run_splice(call, splice)
                                                                 : -EINVAL;
}

// If either of two pipes does not block, neither does.
Outcome splice_with_pipe(const Call& call, Splice splice) {
  if (splice.source.pipe != nullptr && splice.sink.pipe != nullptr)
    splice.source.may_wait = splice.sink.may_wait = splice.source.may_wait && splice.sink.may_wait;
  return run_splice(call, std::move(splice));
}

Outcome sys_splice(const Call& call) {
  if (call[4] == 0) return 0;
  const int flags = call.flags(5, kSpliceFlags);
  const Splice splice{
      {call, call.integer(0), call[1], flags}, {call, call.integer(2), call[3], flags}, call[4]};
  if ((splice.source.pipe && splice.source.start) || (splice.sink.pipe && splice.sink.start))
    return -ESPIPE;
  require_directions(splice);
  return splice.source.pipe || splice.sink.pipe ? splice_with_pipe(call, splice) : -EINVAL;
}

Outcome sys_tee(const Call& call) {
  const int flags = call.flags(3, kSpliceFlags);
  if (call[2] == 0) return 0;
  const Splice splice{.source = {call, call.integer(0), 0, flags},
                      .sink = {call, call.integer(1), 0, flags},
                      .size = call[2],
                      .keeps_source = true};
  require_directions(splice);
  return splice.source.pipe && splice.sink.pipe ? splice_with_pipe(call, splice) : -EINVAL;
}

Outcome sys_copy_file_range(const Call& call) {
  Splice splice{{call, call.integer(0), call[1]}, {call, call.integer(2), call[3]}};
  call.flags(5, 0);
  const Description& from = *splice.source.description;
  const Description& to = *splice.sink.description;
  if (S_ISDIR(from.type()) || S_ISDIR(to.type())) return -EISDIR;
  if (!S_ISREG(from.type()) || !S_ISREG(to.type())) return -EINVAL;
  require_directions(splice);
  if ((to.flags & O_APPEND) != 0) return -EBADF;
  if (&file_system_over(call, *from.location()) != &file_system_over(call, *to.location()) ||
      from.location()->is_virtual)
    return -EXDEV;
  const uint64_t begin = splice.source.offset();
  const uint64_t target = splice.sink.offset();
  splice.size = std::min(call[4], std::max(splice.source.file->size(), begin) - begin);
  const bool overlaps =
      from.id == to.id && target < begin + splice.size && begin < target + splice.size;
  return overlaps ? -EINVAL : run_splice(call, splice);
}

}  // namespace

Family splice_calls() {
  return {{"sendfile", sys_sendfile},
          {"splice", sys_splice},
          {"tee", sys_tee},
          {"copy_file_range", sys_copy_file_range}};
}

}  // namespace seedbed::guest
