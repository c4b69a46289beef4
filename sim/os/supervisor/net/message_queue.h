// MessageQueue: the receive buffer of a UDP, Unix or netlink socket.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "sim/os/supervisor/net/socket.h"

namespace seedbed::guest::net {

class MessageQueue {
 public:
  void push(Message message);
  // Both need a queue that is not empty, and return what Socket::receive() does. take_bytes() joins
  // messages, but ends with one that carries descriptors.
  int64_t take_datagram(size_t max_bytes, bool peeks, Message& message);
  int64_t take_bytes(size_t max_bytes, bool peeks, Message& message);

  bool empty() const { return messages_.empty(); }
  size_t bytes() const { return bytes_; }
  // What the messages count against the size of the buffer. An empty one takes room too.
  size_t cost(size_t overhead = 1) const { return bytes_ + overhead * messages_.size(); }
  size_t first_size() const { return empty() ? 0 : messages_.front().bytes.size(); }
  // The bytes before the first message with other credentials.
  size_t bytes_of_first_sender() const;

 private:
  std::deque<Message> messages_;
  size_t bytes_ = 0;
};

}  // namespace seedbed::guest::net
