// Streams of bytes within one node: pipes, and a program's standard streams.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/os/supervisor/description.h"

namespace seedbed::guest {

// One direction of a stream.
class Channel {
 public:
  static constexpr size_t kPipeCapacity = 64 << 10;
  static constexpr size_t kUnlimited = ~size_t{0} >> 1;

  explicit Channel(size_t capacity, bool keeps_boundaries = false)
      : capacity_(capacity), keeps_boundaries_(keeps_boundaries) {}

  std::string_view unread() const { return std::string_view(bytes_).substr(start_); }
  size_t room() const { return capacity_ - std::min(capacity_, unread().size()); }
  // The first unread line that is_ignored_line() does not skip, without its newline.
  std::optional<std::string_view> first_line() const;
  // What the next read of at most `max_bytes` returns.
  std::string_view peek(size_t max_bytes) const;
  // Removes the bytes of peek(), or else the whole first message.
  std::string take(size_t max_bytes);
  void append(std::string_view bytes);

  size_t capacity() const { return capacity_; }
  void set_capacity(size_t capacity) {
    capacity_ = capacity;
    ++writer_wakeups;
  }
  bool keeps_boundaries() const { return keeps_boundaries_; }
  uint64_t bytes_written() const { return bytes_written_; }

  bool reader_closed = false;
  bool writer_closed = false;
  uint64_t reader_wakeups = 0;
  uint64_t writer_wakeups = 0;
  // A FIFO can have several Streams at each end.
  struct End {
    int open = 0;
    uint64_t ever_opened = 0;
  };
  End readers;
  End writers;
  bool is_fifo = false;
  std::function<void(std::string_view bytes)> on_append;  // may be empty

 private:
  size_t capacity_;
  bool keeps_boundaries_;
  std::string bytes_;
  size_t start_ = 0;                  // of the unread bytes
  std::deque<size_t> message_sizes_;  // only if boundaries are kept
  uint64_t bytes_written_ = 0;
};

// An end of a pipe. It has either of the two channels, or the same one twice.
class Stream final : public Description {
 public:
  struct Channels {
    std::shared_ptr<Channel> in;
    std::shared_ptr<Channel> out;
  };

  // The ends of `pipe` that the flags of open(2) ask for.
  static Channels channels_for(const std::shared_ptr<Channel>& pipe, int open_flags);

  explicit Stream(Channels channels);
  ~Stream() override;

  int64_t read(Thread& reader, size_t max_bytes, std::string& bytes) override;
  int64_t write(Thread& writer, std::string_view bytes) override;
  uint32_t events(const Thread& poller) const override;
  uint64_t wakeups() const override;
  mode_t type() const override { return S_IFIFO; }
  int64_t readable_bytes() const override { return std::ssize(channel()->unread()); }
  Stream* as_pipe() override { return this; }

  const std::shared_ptr<Channel>& channel() const { return in_ != nullptr ? in_ : out_; }

 private:
  std::shared_ptr<Channel> in_;
  std::shared_ptr<Channel> out_;
  // The reader of a FIFO sees no hang-up of writers that had left before it came.
  std::optional<uint64_t> earlier_writers_;
};

}  // namespace seedbed::guest
