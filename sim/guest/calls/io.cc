// read(2), write(2) and their kin, for every kind of descriptor.
#include "sim/guest/calls/io.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "sim/guest/calls/sockets.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/signals.h"

namespace seedbed::guest {
namespace {

// A longer write is cut short, which its caller must expect.
constexpr size_t kMaxTransferBytes = 64 << 20;

// Waits as `wait` says, unless the descriptor forbids it.
Outcome wait_unless_nonblocking(const Call& call, const Description& description, Wait wait) {
  wait.on_signal = Wait::OnSignal::kRestart;
  if ((description.flags & O_NONBLOCK) != 0) {
    wait.deadline = call.kernel.after({});
    wait.on_timeout = -EAGAIN;
  }
  return call.wait(std::move(wait));
}

// Lets the kernel write to a file of the host.
Outcome write_host_file(const Call& call, const Description& description, const Buffers& buffers) {
  if (call.thread.logged) call.log_sent(gather(call, buffers));
  if (const auto& inode = description.location()->inode)
    inode->modified = call.kernel.now(ClockKind::kWall);
  return call.pass_to_kernel();
}

Outcome receive(const Call& call, const Buffers& buffers) {
  const std::shared_ptr<Description> description = call.description(call.integer(0));
  if (description->is_host_file()) return read_host_file(call, *description);
  if (description->type() == S_IFSOCK) return read_socket(call, buffers);
  const auto attempt = [=]() -> Outcome {
    std::string bytes;
    const int64_t result = description->read(call.thread, total_size(buffers), bytes);
    if (result == -EAGAIN) return std::nullopt;
    scatter(call, buffers, bytes);
    return result;
  };
  return wait_unless_nonblocking(call, *description, {.attempt = attempt});
}

Outcome transmit(const Call& call, const Buffers& buffers) {
  const std::shared_ptr<Description> description = call.description(call.integer(0));
  if (description->is_host_file()) return write_host_file(call, *description, buffers);
  if (description->type() == S_IFSOCK) return write_socket(call, buffers);
  struct Progress {
    std::string bytes;
    size_t written = 0;
    Outcome partial() const { return written > 0 ? Outcome(written) : std::nullopt; }
  };
  const auto progress = std::make_shared<Progress>(Progress{gather(call, buffers)});
  call.log_sent(progress->bytes);
  const bool waits = (description->flags & O_NONBLOCK) == 0;
  const auto attempt = [=]() -> Outcome {
    const int64_t result = description->write(
        call.thread, std::string_view(progress->bytes).substr(progress->written));
    if (result == -EAGAIN) return std::nullopt;
    if (result == -EPIPE) {
      send_signal(call.kernel, call.process, signal_from(call.process, SIGPIPE, SI_USER),
                  &call.thread);
    }
    if (result < 0) return progress->partial().value_or(result);
    progress->written += result;
    const bool goes_on =
        waits && progress->written < progress->bytes.size() && description->type() != 0;
    return goes_on ? std::nullopt : Outcome(progress->written);
  };
  return wait_unless_nonblocking(
      call, *description,
      {.attempt = attempt, .interrupted = [progress] { return progress->partial(); }});
}

// pread(2) and pwrite(2). Of the supervisor's own descriptions, only files can be read so.
Outcome read_at_offset(const Call& call, const Buffers& buffers) {
  Description& description = *call.description(call.integer(0));
  if (description.is_host_file()) return read_host_file(call, description);
  const int64_t position = description.seek(0, SEEK_CUR);
  if (position < 0) return position;
  description.seek(static_cast<int64_t>(call[3]), SEEK_SET);
  const Outcome result = receive(call, buffers);
  description.seek(position, SEEK_SET);
  return result;
}

Outcome write_at_offset(const Call& call, const Buffers& buffers) {
  const Description& description = *call.description(call.integer(0));
  return description.is_host_file() ? write_host_file(call, description, buffers) : -ESPIPE;
}

Outcome sys_lseek(const Call& call) {
  Description& description = *call.description(call.integer(0));
  if (description.is_host_file()) return call.pass_to_kernel();
  return description.seek(static_cast<int64_t>(call[1]), call.integer(2));
}

Buffers one_buffer(const Call& call) { return {{call[1], call[2]}}; }
Buffers many_buffers(const Call& call) { return read_buffers(call, call[1], call[2]); }

}  // namespace

Outcome read_host_file(const Call& call, const Description& description) {
  const GuestOptions& options = call.kernel.options;
  options.files->outside_data().note_read(*description.location(), options.command);
  return call.pass_to_kernel();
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
  return {{"read", [](const Call& call) { return receive(call, one_buffer(call)); }},
          {"readv", [](const Call& call) { return receive(call, many_buffers(call)); }},
          {"write", [](const Call& call) { return transmit(call, one_buffer(call)); }},
          {"writev", [](const Call& call) { return transmit(call, many_buffers(call)); }},
          {"pread64", [](const Call& call) { return read_at_offset(call, one_buffer(call)); }},
          {"preadv", [](const Call& call) { return read_at_offset(call, many_buffers(call)); }},
          {"pwrite64", [](const Call& call) { return write_at_offset(call, one_buffer(call)); }},
          {"pwritev", [](const Call& call) { return write_at_offset(call, many_buffers(call)); }},
          {"lseek", sys_lseek}};
}

}  // namespace seedbed::guest
