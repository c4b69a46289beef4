#include "sim/os/supervisor/stream.h"

#include <fcntl.h>
#include <poll.h>

#include <climits>
#include <utility>

#include "sim/os/process/record_file.h"

namespace seedbed::guest {

std::optional<std::string_view> Channel::first_line() const {
  std::string_view rest = unread();
  for (size_t end = 0; (end = rest.find('\n')) != std::string_view::npos;
       rest.remove_prefix(end + 1)) {
    if (!is_ignored_line(rest.substr(0, end))) return rest.substr(0, end);
  }
  return std::nullopt;
}

std::string_view Channel::peek(size_t max_bytes) const {
  if (!message_sizes_.empty()) max_bytes = std::min(max_bytes, message_sizes_.front());
  return unread().substr(0, max_bytes);
}

std::string Channel::take(size_t max_bytes) {
  if (room() < PIPE_BUF) ++writer_wakeups;
  std::string taken(peek(max_bytes));
  start_ += message_sizes_.empty() ? taken.size() : message_sizes_.front();
  if (!message_sizes_.empty()) message_sizes_.pop_front();
  if (start_ > bytes_.size() / 2) bytes_.erase(0, std::exchange(start_, 0));
  return taken;
}

void Channel::append(std::string_view bytes) {
  if (bytes.empty()) return;
  if (on_append) on_append(bytes);
  bytes_ += bytes;
  if (keeps_boundaries_) message_sizes_.push_back(bytes.size());
  bytes_written_ += bytes.size();
  ++reader_wakeups;
}

Stream::Channels Stream::channels_for(const std::shared_ptr<Channel>& pipe, int open_flags) {
  return {.in = (open_flags & O_ACCMODE) == O_WRONLY ? nullptr : pipe,
          .out = (open_flags & O_ACCMODE) == O_RDONLY ? nullptr : pipe};
}

Stream::Stream(Channels channels) : in_(std::move(channels.in)), out_(std::move(channels.out)) {
  flags = out_ == nullptr ? O_RDONLY : in_ == nullptr ? O_WRONLY : O_RDWR;
  if (out_ != nullptr) {
    ++out_->writers.open;
    ++out_->writers.ever_opened;
    out_->writer_closed = false;
  }
  if (in_ != nullptr) {
    ++in_->readers.open;
    ++in_->readers.ever_opened;
    in_->reader_closed = false;
    if (in_->writer_closed && in_->is_fifo) earlier_writers_ = in_->writers.ever_opened;
  }
}

Stream::~Stream() {
  if (in_ != nullptr && --in_->readers.open == 0) {
    in_->reader_closed = true;
    ++in_->writer_wakeups;
  }
  if (out_ != nullptr && --out_->writers.open == 0) {
    out_->writer_closed = true;
    ++out_->reader_wakeups;
  }
}

int64_t Stream::read(Thread& /*reader*/, size_t max_bytes, std::string& bytes) {
  if (in_ == nullptr) return -EBADF;
  if (max_bytes == 0) return 0;
  if (in_->unread().empty()) return in_->writer_closed || in_->reader_closed ? 0 : -EAGAIN;
  bytes = in_->take(max_bytes);
  return std::ssize(bytes);
}

int64_t Stream::write(Thread& /*writer*/, std::string_view bytes) {
  if (out_ == nullptr) return -EBADF;
  if (bytes.empty()) return 0;
  if (out_->reader_closed || out_->writer_closed) return -EPIPE;
  // A short write is atomic.
  const bool may_split = bytes.size() > PIPE_BUF && !out_->keeps_boundaries();
  if (out_->room() < std::min<size_t>(bytes.size(), PIPE_BUF)) return -EAGAIN;
  if (may_split) bytes = bytes.substr(0, out_->room());
  out_->append(bytes);
  return std::ssize(bytes);
}

uint32_t Stream::events(const Thread& /*poller*/) const {
  uint32_t events = 0;
  if (in_ != nullptr && !in_->unread().empty()) events |= POLLIN | POLLRDNORM;
  if (out_ != nullptr && out_->room() >= PIPE_BUF) events |= POLLOUT | POLLWRNORM;
  if (in_ != nullptr && in_->writer_closed && earlier_writers_ != in_->writers.ever_opened)
    events |= POLLHUP;
  if (out_ != nullptr && out_->reader_closed) events |= POLLERR;
  return events;
}

uint64_t Stream::wakeups() const {
  return (in_ == nullptr ? 0 : in_->reader_wakeups) + (out_ == nullptr ? 0 : out_->writer_wakeups);
}

}  // namespace seedbed::guest
