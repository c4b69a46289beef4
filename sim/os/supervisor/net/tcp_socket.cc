// A TCP socket: a port, and either a queue of connections to accept or one connection.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <utility>

#include "sim/os/supervisor/net/socket.h"
#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest::net {
namespace {

class TcpSocket final : public Socket {
 public:
  TcpSocket(std::shared_ptr<NetworkStack> stack, int family)
      : Socket({family, SOCK_STREAM, IPPROTO_TCP}), stack_(std::move(stack)) {
    binding_.options = &options;
    if (family == AF_INET6) binding_.local.prefix = kZeroPrefix;
  }
  ~TcpSocket() override {
    stack_->release(binding_);
    if (connection_ == nullptr) return;
    connection_->on_change = nullptr;
    connection_->close();
    stack_->update(*connection_);
  }

  int64_t bind(const SocketAddress& address) override {
    if (kind.family == AF_INET6 && address.family == AF_INET) return -EINVAL;  // too short
    return address.family == kind.family ? stack_->bind(binding_, address.endpoint) : -EAFNOSUPPORT;
  }

  int64_t connect(const SocketAddress& address) override {
    if (address.family == AF_UNSPEC) return disconnect();
    if (is_listening() || (connection_ != nullptr && !is_connecting_)) return -EISCONN;
    if (connection_ != nullptr) return finish_connecting();
    if (address.family != kind.family) return address.family == AF_INET ? -EINVAL : -EAFNOSUPPORT;
    if (const int error = stack_->route(binding_, address.endpoint)) return error;
    if (binding_.local.port == 0 && stack_->bind(binding_, binding_.local) != 0)
      return -EADDRNOTAVAIL;
    attach(stack_->connect(binding_, address.endpoint));
    is_connecting_ = true;
    return -EINPROGRESS;
  }

  int64_t listen(size_t backlog) override {
    return connection_ != nullptr ? -EINVAL : stack_->listen(binding_, backlog);
  }

  int64_t accept(std::shared_ptr<Socket>& accepted) override {
    if (!is_listening()) return -EINVAL;
    if (binding_.accept_queue.empty()) return -EAGAIN;
    const auto socket = std::make_shared<TcpSocket>(stack_, kind.family);
    socket->attach(std::move(binding_.accept_queue.front()));
    binding_.accept_queue.pop_front();
    socket->options = socket->connection_->options;
    stack_->share_port(socket->binding_, socket->connection_->identity().local);
    accepted = socket;
    return 0;
  }

  int64_t shut_down(bool reading, bool writing) override {
    if (is_listening()) {
      if (reading) stack_->stop_listening(binding_);
      return 0;
    }
    if (connection_ == nullptr || connection_->state() == TcpConnection::State::kClosed)
      return -ENOTCONN;
    if (!connection_->was_established()) connection_->abort();
    if (reading) connection_->shut_down_reading();
    if (writing) connection_->shut_down_writing();
    stack_->update(*connection_);
    return 0;
  }

  int64_t send(std::string_view bytes, const Envelope& envelope) override {
    if (connection_ == nullptr) return -EPIPE;
    // On loopback the bytes leave the buffer at once, which makes room for more.
    for (int64_t total = 0;;) {
      const int64_t written = connection_->write(bytes.substr(total), envelope.is_urgent);
      if (written < 0) return total > 0 ? total : written;
      stack_->update(*connection_);
      total += written;
      if (total == std::ssize(bytes) || (connection_->events() & POLLERR) != 0) return total;
    }
  }

  int64_t receive(size_t max_bytes, bool peeks, Message& message) override {
    if (connection_ == nullptr) return -ENOTCONN;
    const int64_t result = connection_->read(max_bytes, peeks, message.bytes);
    if (result > 0) stack_->update(*connection_);
    return result;
  }

  int64_t receive_urgent(bool peeks, std::string& byte) override {
    if (connection_ == nullptr) return is_listening() ? -ENOTCONN : -EINVAL;
    return connection_->read_urgent(peeks, byte);
  }
  bool is_at_mark() const override { return connection_ != nullptr && connection_->is_at_mark(); }
  bool take_urgent_notice() override {
    return connection_ != nullptr && connection_->take_urgent_notice();
  }

  SocketAddress local_address() const override {
    return {kind.family, connection_ == nullptr ? binding_.local : connection_->identity().local};
  }
  std::optional<SocketAddress> peer_address() const override {
    if (connection_ == nullptr || connection_->state() != TcpConnection::State::kOpen)
      return std::nullopt;
    return accepted_from();
  }
  SocketAddress accepted_from() const override {
    return {kind.family, connection_->identity().peer};
  }
  Endpoint remote_end() const override {
    return connection_ == nullptr ? Socket::remote_end() : connection_->identity().peer;
  }
  bool is_listening() const override { return binding_.backlog.has_value(); }
  size_t unread_bytes() const override {
    return connection_ == nullptr ? 0 : connection_->readable_bytes();
  }
  size_t unacknowledged_bytes() const override {
    return connection_ == nullptr ? 0 : connection_->unacknowledged_bytes();
  }
  SocketStatus status() const override {
    if (is_listening()) return {TCP_LISTEN, binding_.accept_queue.size(), *binding_.backlog};
    if (connection_ == nullptr) return {TCP_CLOSE};
    return {connection_->linux_state(), connection_->unread_bytes(), unacknowledged_bytes()};
  }
  int take_error() override { return connection_ == nullptr ? 0 : connection_->take_error(); }
  void on_options_changed() override {
    if (connection_ == nullptr) return;
    connection_->options = options;
    stack_->note_change(*connection_);
  }
  bool notifies_watchers() const override { return connection_ != nullptr; }

  uint32_t events(const Thread& /*poller*/) const override {
    if (connection_ != nullptr) return connection_->events();
    if (!is_listening()) return POLLOUT | POLLWRNORM | POLLHUP;
    return binding_.accept_queue.empty() ? 0 : POLLIN | POLLRDNORM;
  }
  uint64_t wakeups() const override {
    return binding_.wakeups + (connection_ == nullptr ? 0 : connection_->wakeups());
  }

 private:
  void attach(std::shared_ptr<TcpConnection> connection) {
    connection_ = std::move(connection);
    connection_->on_change = [this] { notify_watchers(); };
  }

  int64_t finish_connecting() {
    if (connection_->state() == TcpConnection::State::kConnecting) return -EALREADY;
    is_connecting_ = false;
    if (connection_->was_established()) return 0;
    const int error = connection_->take_error();
    disconnect();
    return error != 0 ? -error : -ECONNABORTED;
  }

  int64_t disconnect() {
    stack_->stop_listening(binding_);
    if (connection_ == nullptr) return 0;
    connection_->abort();
    stack_->update(*connection_);
    binding_.wakeups += connection_->wakeups();
    connection_->on_change = nullptr;
    connection_.reset();
    return 0;
  }

  std::shared_ptr<NetworkStack> stack_;
  Binding binding_;
  std::shared_ptr<TcpConnection> connection_;
  bool is_connecting_ = false;  // connect() has yet to return the result of the handshake
};

}  // namespace

std::shared_ptr<Socket> open_tcp_socket(std::shared_ptr<NetworkStack> stack, int family) {
  return std::make_shared<TcpSocket>(std::move(stack), family);
}

}  // namespace seedbed::guest::net
