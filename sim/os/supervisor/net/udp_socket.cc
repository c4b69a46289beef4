// A UDP socket. A datagram travels whole, as one packet.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <utility>

#include "sim/os/supervisor/net/message_queue.h"
#include "sim/os/supervisor/net/socket.h"
#include "sim/os/supervisor/net/stack.h"

namespace seedbed::guest::net {
namespace {

constexpr size_t kMaxDatagramBytes = 65507;

class UdpSocket final : public Socket {
 public:
  UdpSocket(std::shared_ptr<NetworkStack> stack, int family)
      : Socket({family, SOCK_DGRAM, IPPROTO_UDP}), stack_(std::move(stack)) {
    binding_.is_tcp = false;
    binding_.options = &options;
    if (family == AF_INET6) binding_.local.prefix = kZeroPrefix;
    binding_.on_packet = [this](const Packet& packet) { on_packet(packet); };
  }
  ~UdpSocket() override { stack_->release(binding_); }

  int64_t bind(const SocketAddress& address) override {
    if (kind.family == AF_INET6 && address.family == AF_INET) return -EINVAL;  // too short
    return address.family == kind.family ? stack_->bind(binding_, address.endpoint) : -EAFNOSUPPORT;
  }

  // Any IPv4 address is accepted, because programs connect to a public one to learn their own.
  int64_t connect(const SocketAddress& address) override {
    if (address.family == AF_UNSPEC) {
      binding_.peer.reset();
      return 0;
    }
    if (const int error = prepare_for(address)) return error;
    if (address.endpoint.is_ipv6() || options.ipv6_only != 0) {
      if (const int error = stack_->route(binding_, address.endpoint)) return error;
    }
    binding_.peer = stack_->ends(binding_, address.endpoint).second;
    return 0;
  }

  int64_t shut_down(bool reading, bool writing) override {
    reading_ended_ |= reading;
    writing_ended_ |= writing;
    ++binding_.wakeups;
    notify_watchers();
    return binding_.peer ? 0 : -ENOTCONN;
  }

  int64_t send(std::string_view bytes, const Envelope& envelope) override {
    const std::optional<SocketAddress> address =
        envelope.address ? envelope.address : peer_address();
    if (!address) return -EDESTADDRREQ;
    if (bytes.size() > kMaxDatagramBytes) return -EMSGSIZE;
    if (const int error = prepare_for(*address)) return error;
    if (address->endpoint.port == 0) return -EINVAL;
    if (const int error = stack_->route(binding_, address->endpoint)) return error;
    if (error_ != 0) return -take_error();
    if (writing_ended_) return -EPIPE;
    auto [from, to] = stack_->ends(binding_, address->endpoint);
    if (envelope.local && !envelope.local->is_wildcard()) {
      from = envelope.local->with_port(from.port);
      if (const int error = stack_->route({.options = &options, .local = from}, to)) return error;
    }
    const bool is_ipv6 = to.is_ipv6();
    const IpFields& fields = is_ipv6 ? envelope.ipv6 : envelope.ipv4;
    stack_->send_datagram(
        {.kind = Packet::Kind::kDatagram,
         .from = from,
         .to = to,
         .bytes = std::string(bytes),
         .hop_limit = fields.hop_limit.value_or(is_ipv6 ? options.hop_limit : options.ttl),
         .traffic_class =
             fields.traffic_class.value_or(is_ipv6 ? options.traffic_class : options.tos)});
    return std::ssize(bytes);
  }

  int64_t receive(size_t max_bytes, bool peeks, Message& message) override {
    if (error_ != 0) return -take_error();
    if (inbox_.empty()) return reading_ended_ ? 0 : -EAGAIN;
    return inbox_.take_datagram(max_bytes, peeks, message);
  }

  SocketAddress local_address() const override {
    return {kind.family,
            binding_.peer ? stack_->ends(binding_, *binding_.peer).first : binding_.local};
  }
  std::optional<SocketAddress> peer_address() const override {
    if (!binding_.peer) return std::nullopt;
    return SocketAddress{kind.family, *binding_.peer};
  }
  Endpoint remote_end() const override { return binding_.peer.value_or(Socket::remote_end()); }
  size_t unread_bytes() const override { return inbox_.first_size(); }
  SocketStatus status() const override {
    return {static_cast<uint8_t>(binding_.peer ? TCP_ESTABLISHED : TCP_CLOSE), inbox_.bytes()};
  }
  int take_error() override { return std::exchange(error_, 0); }

  uint32_t events(const Thread& /*poller*/) const override {
    uint32_t events = POLLOUT | POLLWRNORM | POLLWRBAND;
    if (error_ != 0) events |= POLLERR;
    if (!inbox_.empty() || reading_ended_) events |= POLLIN | POLLRDNORM;
    if (reading_ended_) events |= POLLRDHUP | (writing_ended_ ? POLLHUP : 0);
    return events;
  }
  uint64_t wakeups() const override { return binding_.wakeups; }
  bool notifies_watchers() const override { return true; }

 private:
  // Checks the family of `address`, and binds the socket if it has no port yet.
  int prepare_for(const SocketAddress& address) {
    if (address.family != AF_INET && address.family != kind.family) return -EAFNOSUPPORT;
    return binding_.local.port == 0 ? stack_->bind(binding_, binding_.local) : 0;
  }

  void on_packet(const Packet& packet) {
    if (packet.kind == Packet::Kind::kPortUnreachable) {
      if (!binding_.peer) return;  // only a connected socket learns of errors
      error_ = ECONNREFUSED;
    } else {
      if (inbox_.cost() >= static_cast<size_t>(options.receive_buffer)) return;
      Envelope envelope{.address = SocketAddress{kind.family, packet.from}, .local = packet.to};
      IpFields& fields = packet.to.is_ipv6() ? envelope.ipv6 : envelope.ipv4;
      fields = {packet.hop_limit, packet.traffic_class};
      inbox_.push({packet.bytes, std::move(envelope)});
    }
    ++binding_.wakeups;
    notify_watchers();
  }

  std::shared_ptr<NetworkStack> stack_;
  Binding binding_;
  MessageQueue inbox_;
  int error_ = 0;
  bool reading_ended_ = false;
  bool writing_ended_ = false;
};

}  // namespace

std::shared_ptr<Socket> open_udp_socket(std::shared_ptr<NetworkStack> stack, int family) {
  return std::make_shared<UdpSocket>(std::move(stack), family);
}

}  // namespace seedbed::guest::net
