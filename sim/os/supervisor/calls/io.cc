// read(2), write(2) and their kin, for every kind of descriptor.
#include "sim/os/supervisor/calls/io.h"

#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "sim/os/supervisor/calls/sockets.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/open_file.h"

namespace seedbed::guest {
namespace {

// Waits as `wait` says, unless the descriptor forbids it.
Outcome wait_unless_nonblocking(const Call& call, const Description& description, Wait wait) {
  wait.on_signal = Wait::OnSignal::kRestart;
  if ((description.flags & O_NONBLOCK) != 0) {
    wait.deadline = call.kernel.after({});
    wait.on_timeout = -EAGAIN;
  }
  return call.wait(std::move(wait));
}

Outcome read_stream(const Call& call, const Buffers& buffers) {
  const std::shared_ptr<Description> description = call.description(call.integer(0));
  const auto attempt = [=]() -> Outcome {
    std::string bytes;
    const int64_t result = description->read(call.thread, total_size(buffers), bytes);
    if (result == -EAGAIN) return std::nullopt;
    scatter(call, buffers, bytes);
    return result;
  };
  return wait_unless_nonblocking(call, *description, {.attempt = attempt});
}

Outcome write_stream(const Call& call, const Buffers& buffers) {
  const std::shared_ptr<Description> description = call.description(call.integer(0));
  struct Progress {
    std::string bytes;
    size_t written = 0;
    Outcome partial() const { return written > 0 ? Outcome(written) : std::nullopt; }
  };
  const auto progress = std::make_shared<Progress>(Progress{gather(call, buffers)});
  call.log_output(*description, progress->bytes);
  const bool waits = (description->flags & O_NONBLOCK) == 0;
  const auto attempt = [=]() -> Outcome {
    const int64_t result = description->write(
        call.thread, std::string_view(progress->bytes).substr(progress->written));
    if (result == -EAGAIN) return std::nullopt;
    if (result == -EPIPE) call.raise(SIGPIPE);
    if (result < 0) return progress->partial().value_or(result);
    progress->written += result;
    ++call.kernel.progress_without_call;
    const bool goes_on =
        waits && progress->written < progress->bytes.size() && description->type() != 0;
    return goes_on ? std::nullopt : Outcome(progress->written);
  };
  return wait_unless_nonblocking(
      call, *description,
      {.attempt = attempt, .interrupted = [progress] { return progress->partial(); }});
}

// O_DIRECT transfers whole sectors, from and to aligned memory.
void require_alignment(const OpenFile& file, const Buffers& buffers, uint64_t offset) {
  constexpr uint64_t kSector = 512;
  if ((file.flags & O_DIRECT) == 0) return;
  for (const Buffer& buffer : buffers) {
    if (buffer.size > 0 && (buffer.address | buffer.size | offset) % kSector != 0)
      throw CallError{EINVAL};
  }
}

Outcome sys_lseek(const Call& call) {
  open_file_of(call, call.integer(0));  // the size may be that of a copy by now
  if (static_cast<uint32_t>(call[2]) > SEEK_HOLE) return -EINVAL;
  return call.description(call.integer(0))->seek(static_cast<int64_t>(call[1]), call.integer(2));
}

Start offset_argument(const Call& call) {
  if (static_cast<int64_t>(call[3]) < 0) throw CallError{EINVAL};
  return call[3];
}

Start offset_or_position(const Call& call) {
  return call[3] == ~uint64_t{0} ? std::nullopt : offset_argument(call);
}

Buffers one_buffer(const Call& call) { return {{call[1], call[2]}}; }
Buffers many_buffers(const Call& call) { return read_buffers(call, call[1], call[2]); }

Outcome sys_preadv2(const Call& call) {
  call.flags(5, kTransferFlags, EOPNOTSUPP);
  const Start start = offset_or_position(call);
  return read_descriptor(call, many_buffers(call), start);
}

Outcome sys_pwritev2(const Call& call) {
  const int flags = call.flags(5, kTransferFlags, EOPNOTSUPP);
  const Start start = offset_or_position(call);
  return write_descriptor(call, many_buffers(call), start, flags);
}

Outcome sys_preadv(const Call& call) {
  const Start start = offset_argument(call);
  return read_descriptor(call, many_buffers(call), start);
}

Outcome sys_pwritev(const Call& call) {
  const Start start = offset_argument(call);
  return write_descriptor(call, many_buffers(call), start);
}

}  // namespace

Outcome read_descriptor(const Call& call, const Buffers& buffers, Start start) {
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  if (file == nullptr) {
    if (start) return -ESPIPE;
    const bool is_socket = call.description(call.integer(0))->type() == S_IFSOCK;
    return is_socket ? read_socket(call, buffers) : read_stream(call, buffers);
  }
  return read_open_file(call, file, buffers, start);
}

Outcome read_open_file(const Call& call, const std::shared_ptr<OpenFile>& file,
                       const Buffers& buffers, Start start) {
  if (!file->can_read()) return -EBADF;
  if (S_ISDIR(file->type())) return -EISDIR;
  const ByteRange range{start.value_or(file->position), total_size(buffers)};
  if (range.size == 0 || ((file->flags & O_DIRECT) != 0 && range.offset >= file->size())) return 0;
  require_alignment(*file, buffers, range.offset);
  if (!file->handle().is_cached(range)) return file->handle().load(call, range);
  const std::string bytes = file->handle().read(call, range);
  scatter(call, buffers, bytes);
  file->note_read(call, start, bytes.size());
  return std::ssize(bytes);
}

Outcome write_descriptor(const Call& call, const Buffers& buffers, Start start, int flags) {
  const std::shared_ptr<OpenFile> file = open_file_of(call, call.integer(0));
  if (file == nullptr) {
    if (start) return -ESPIPE;
    const bool is_socket = call.description(call.integer(0))->type() == S_IFSOCK;
    return is_socket ? write_socket(call, buffers) : write_stream(call, buffers);
  }
  return write_open_file(call, file, buffers, start, flags);
}

Outcome write_open_file(const Call& call, const std::shared_ptr<OpenFile>& file,
                        const Buffers& buffers, Start start, int flags) {
  if (!file->can_write()) return -EBADF;
  require_alignment(*file, buffers, file->offset_of_write(start, flags));
  return write_to_file(call, file, gather(call, buffers), start, flags);
}

Buffers read_buffers(const Call& call, Address address, size_t count) {
  if (count > IOV_MAX) throw CallError{EINVAL};
  return call.read_array<Buffer>(address, count);
}

size_t total_size(const Buffers& buffers) {
  size_t size = 0;
  for (const Buffer& buffer : buffers) size += std::min(buffer.size, kMaxTransferBytes);
  return std::min(size, kMaxTransferBytes);
}

std::string gather(const Call& call, const Buffers& buffers, size_t max_bytes) {
  std::string bytes(std::min(total_size(buffers), max_bytes), '\0');
  size_t filled = 0;
  for (const Buffer& buffer : buffers) {
    const size_t size = std::min(buffer.size, bytes.size() - filled);
    call.thread.tracee.read(buffer.address, bytes.data() + filled, size);
    filled += size;
  }
  return bytes;
}

void scatter(const Call& call, const Buffers& buffers, std::string_view bytes, size_t offset) {
  for (const Buffer& buffer : buffers) {
    const size_t skipped = std::min(offset, buffer.size);
    const std::string_view part = bytes.substr(0, buffer.size - skipped);
    call.write_bytes(buffer.address + skipped, part);
    offset -= skipped;
    bytes.remove_prefix(part.size());
  }
}

Family io_calls() {
  return {{"read", [](const Call& c) { return read_descriptor(c, one_buffer(c)); }},
          {"readv", [](const Call& c) { return read_descriptor(c, many_buffers(c)); }},
          {"pread64",
           [](const Call& c) { return read_descriptor(c, one_buffer(c), offset_argument(c)); }},
          {"preadv", sys_preadv},
          {"preadv2", sys_preadv2},
          {"write", [](const Call& c) { return write_descriptor(c, one_buffer(c)); }},
          {"writev", [](const Call& c) { return write_descriptor(c, many_buffers(c)); }},
          {"pwrite64",
           [](const Call& c) { return write_descriptor(c, one_buffer(c), offset_argument(c)); }},
          {"pwritev", sys_pwritev},
          {"pwritev2", sys_pwritev2},
          {"lseek", sys_lseek}};
}

}  // namespace seedbed::guest
