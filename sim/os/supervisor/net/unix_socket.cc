// Unix sockets (unix(7)): streams, datagrams and sequenced packets within one node. A sender puts
// its message straight into the receiver's queue.
#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <deque>
#include <utility>

#include "sim/os/supervisor/net/message_queue.h"
#include "sim/os/supervisor/net/socket.h"
#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest::net {
namespace {

// The default of wmem_default.
constexpr int kUnixBufferBytes = 208 << 10;
// Linux also counts its own structures for each datagram, which take at least this much.
constexpr size_t kOverheadOfDatagram = 576;

class UnixSocket final : public Socket, public std::enable_shared_from_this<UnixSocket> {
 public:
  UnixSocket(std::shared_ptr<NetworkStack> stack, int type, bool has_overhead)
      : Socket({AF_UNIX, type}), stack_(std::move(stack)), has_overhead_(has_overhead) {
    options.send_buffer = options.receive_buffer = kUnixBufferBytes;
  }
  ~UnixSocket() override {
    if (is_bound_) table_for(address_).erase(address_.key);
    const std::shared_ptr<UnixSocket> peer = peer_.lock();
    if (peer == nullptr || !has_connections()) return;
    if (!inbox_.empty() || awaits_accept_) peer->error_ = ECONNRESET;
    peer->end_directions(true, true);
  }

  void join(UnixSocket& peer) {
    peer_ = peer.weak_from_this();
    peer_address_ = peer.address_;
    if (has_connections() || !peer.is_bound_) peer_credentials_ = peer.owner;
    wake();
  }

  int64_t bind(const SocketAddress& address) override {
    if (address.family != AF_UNIX || !address_.path.empty()) return -EINVAL;
    if (!table_for(address).emplace(address.key, shared_from_this()).second) return -EADDRINUSE;
    address_ = address;
    is_bound_ = true;
    return 0;
  }

  int64_t connect(const SocketAddress& address) override {
    if (address.family == AF_UNSPEC && !has_connections()) {
      peer_.reset();
      peer_address_.reset();
      return 0;
    }
    std::shared_ptr<UnixSocket> target;
    if (const int error = find(address, target)) return error;
    if (!has_connections()) {
      join(*target);
      return 0;
    }
    if (!target->backlog_ || target->reading_ended_) return -ECONNREFUSED;
    if (peer_address_ || backlog_) return backlog_ ? -EINVAL : -EISCONN;
    if (target->accept_queue_.size() > target->backlog_) return -EAGAIN;
    const auto accepted = std::make_shared<UnixSocket>(stack_, kind.type, has_overhead_);
    accepted->owner = target->owner;
    accepted->options.pass_credentials = target->options.pass_credentials;
    accepted->address_ = target->address_;
    accepted->awaits_accept_ = true;
    accepted->join(*this);
    join(*accepted);
    target->accept_queue_.push_back(accepted);
    target->wake();
    return 0;
  }

  int64_t listen(size_t backlog) override {
    if (!has_connections()) return -EOPNOTSUPP;
    if (!is_bound_ || peer_address_) return -EINVAL;
    backlog_ = backlog;
    return 0;
  }

  int64_t accept(std::shared_ptr<Socket>& accepted) override {
    if (!has_connections()) return -EOPNOTSUPP;
    if (accept_queue_.empty()) return backlog_ && !reading_ended_ ? -EAGAIN : -EINVAL;
    accept_queue_.front()->awaits_accept_ = false;
    accepted = std::move(accept_queue_.front());
    accept_queue_.pop_front();
    return 0;
  }

  int64_t shut_down(bool reading, bool writing) override {
    end_directions(reading, writing);
    const std::shared_ptr<UnixSocket> peer = peer_.lock();
    if (peer != nullptr && has_connections()) peer->end_directions(writing, reading);
    return 0;
  }

  int64_t send(std::string_view bytes, const Envelope& envelope) override {
    if (reports_error_first()) return -take_error();
    std::shared_ptr<UnixSocket> target = peer_.lock();
    if (envelope.address && !has_connections()) {
      if (const int error = find(*envelope.address, target)) return error;
    } else if (!peer_address_) {
      return -ENOTCONN;
    }
    if (writing_ended_ || (target != nullptr && target->reading_ended_)) return -EPIPE;
    if (target == nullptr) return -ECONNREFUSED;
    const auto capacity = static_cast<size_t>(options.send_buffer);
    const bool is_stream = kind.type == SOCK_STREAM;
    if (is_stream && bytes.empty()) return 0;
    if (!is_stream && bytes.size() > capacity) return -EMSGSIZE;
    if (target->used_room() >= capacity) return -EAGAIN;
    if (is_stream) bytes = bytes.substr(0, capacity - target->used_room());
    Message message{std::string(bytes), {.rights = envelope.rights, .sender = envelope.sender}};
    if (!address_.path.empty()) message.envelope.address = address_;
    target->inbox_.push(std::move(message));
    target->wake();
    return std::ssize(bytes);
  }

  int64_t receive(size_t max_bytes, bool peeks, Message& message) override {
    if (has_connections() && !peer_address_) return kind.type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
    if (reports_error_first()) return -take_error();
    if (inbox_.empty()) return error_ != 0 ? -take_error() : reading_ended_ ? 0 : -EAGAIN;
    const std::shared_ptr<UnixSocket> peer = peer_.lock();
    if (peer != nullptr && !peer->is_writable()) peer->wake();
    if (kind.type == SOCK_STREAM && options.pass_credentials != 0)
      max_bytes = std::min(max_bytes, inbox_.bytes_of_first_sender());
    return kind.type == SOCK_STREAM ? inbox_.take_bytes(max_bytes, peeks, message)
                                    : inbox_.take_datagram(max_bytes, peeks, message);
  }

  SocketAddress local_address() const override { return address_; }
  std::optional<SocketAddress> peer_address() const override { return peer_address_; }
  bool is_listening() const override { return backlog_.has_value(); }
  size_t unread_bytes() const override {
    return has_connections() ? inbox_.bytes() : inbox_.first_size();
  }
  int take_error() override { return std::exchange(error_, 0); }
  SocketStatus status() const override {
    if (backlog_) return {TCP_LISTEN, accept_queue_.size(), *backlog_};
    return {static_cast<uint8_t>(peer_address_ ? TCP_ESTABLISHED : TCP_CLOSE), unread_bytes()};
  }
  ucred peer_credentials() const override { return backlog_ ? owner : peer_credentials_; }

  uint32_t events(const Thread& /*poller*/) const override {
    uint32_t events = error_ != 0 ? POLLERR : 0;
    if (!inbox_.empty() || !accept_queue_.empty() || reading_ended_) events |= POLLIN | POLLRDNORM;
    if (reading_ended_) events |= POLLRDHUP | (writing_ended_ ? POLLHUP : 0);
    if (backlog_) return events;
    if (has_connections() && !peer_address_) events |= POLLHUP;
    return is_writable() ? events | POLLOUT | POLLWRNORM | POLLWRBAND : events;
  }
  uint64_t wakeups() const override { return wakeups_; }
  // The receiver of datagrams does not know all senders that wait for room in its queue.
  bool notifies_watchers() const override { return has_connections(); }

 private:
  bool has_connections() const { return kind.type != SOCK_DGRAM; }
  // A stream reports a reset only to a reader, and only after the queued bytes.
  bool reports_error_first() const { return error_ != 0 && kind.type == SOCK_SEQPACKET; }

  size_t used_room() const {
    return has_overhead_ ? inbox_.cost(kOverheadOfDatagram) : inbox_.cost();
  }

  void wake() {
    ++wakeups_;
    notify_watchers();
  }

  bool is_writable() const {
    const std::shared_ptr<UnixSocket> peer = peer_.lock();
    return peer == nullptr || peer->used_room() < static_cast<size_t>(options.send_buffer);
  }

  void end_directions(bool reading, bool writing) {
    reading_ended_ |= reading;
    writing_ended_ |= writing;
    wake();
  }

  NetworkStack::UnixSockets& table_for(const SocketAddress& address) const {
    return address.is_on_disk ? *stack_->sockets_on_disk : stack_->unix_sockets;
  }

  int find(const SocketAddress& address, std::shared_ptr<UnixSocket>& target) const {
    if (address.family != AF_UNIX) return -EINVAL;
    const auto found = table_for(address).find(address.key);
    if (found == table_for(address).end()) return -ECONNREFUSED;
    target = std::static_pointer_cast<UnixSocket>(found->second.lock());
    return target->kind.type == kind.type ? 0 : -EPROTOTYPE;
  }

  std::shared_ptr<NetworkStack> stack_;
  bool has_overhead_;
  SocketAddress address_{AF_UNIX};  // an accepted socket has that of its listener
  bool is_bound_ = false;           // the stack has this socket under address_.key

  std::optional<size_t> backlog_;  // set while the socket listens
  std::deque<std::shared_ptr<UnixSocket>> accept_queue_;
  bool awaits_accept_ = false;

  std::weak_ptr<UnixSocket> peer_;
  std::optional<SocketAddress> peer_address_;  // stays when the peer is closed
  ucred peer_credentials_ = kNoCredentials;

  MessageQueue inbox_;
  int error_ = 0;
  bool reading_ended_ = false;
  bool writing_ended_ = false;
  uint64_t wakeups_ = 0;
};

}  // namespace

std::shared_ptr<Socket> open_unix_socket(std::shared_ptr<NetworkStack> stack, int type) {
  return std::make_shared<UnixSocket>(std::move(stack), type, type != SOCK_STREAM);
}

void join_unix_sockets(Socket& first, Socket& second) {
  auto& one = dynamic_cast<UnixSocket&>(first);
  auto& other = dynamic_cast<UnixSocket&>(second);
  one.join(other);
  other.join(one);
}

}  // namespace seedbed::guest::net
