#include "sim/os/supervisor/net/message_queue.h"

#include <algorithm>
#include <utility>

namespace seedbed::guest::net {

void MessageQueue::push(Message message) {
  bytes_ += message.bytes.size();
  messages_.push_back(std::move(message));
}

size_t MessageQueue::bytes_of_first_sender() const {
  size_t bytes = 0;
  for (const Message& message : messages_) {
    const ucred first = messages_.front().envelope.sender.value_or(kNoCredentials);
    const ucred sender = message.envelope.sender.value_or(kNoCredentials);
    if (sender.pid != first.pid || sender.uid != first.uid || sender.gid != first.gid) break;
    bytes += message.bytes.size();
  }
  return bytes;
}

int64_t MessageQueue::take_datagram(size_t max_bytes, bool peeks, Message& message) {
  const Message& first = messages_.front();
  const size_t size = first.bytes.size();
  message = {first.bytes.substr(0, max_bytes), first.envelope};
  if (!peeks) {
    bytes_ -= size;
    messages_.pop_front();
  }
  return static_cast<int64_t>(size);
}

int64_t MessageQueue::take_bytes(size_t max_bytes, bool peeks, Message& message) {
  for (const Message& next : messages_) {
    if (message.bytes.size() == max_bytes || !message.envelope.rights.empty()) break;
    message.bytes.append(next.bytes, 0, max_bytes - message.bytes.size());
    message.envelope = next.envelope;
  }
  for (size_t left = peeks ? 0 : message.bytes.size(); left > 0;) {
    Message& first = messages_.front();
    const size_t taken = std::min(left, first.bytes.size());
    first.bytes.erase(0, taken);
    first.envelope.rights.clear();
    if (first.bytes.empty()) messages_.pop_front();
    left -= taken;
    bytes_ -= taken;
  }
  return std::ssize(message.bytes);
}

}  // namespace seedbed::guest::net
