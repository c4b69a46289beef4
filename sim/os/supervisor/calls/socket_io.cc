// Sending and receiving on sockets: send(2), recv(2) and their kin.
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstddef>
#include <cstring>
#include <functional>
#include <utility>

#include "sim/os/supervisor/calls/socket_alarm.h"
#include "sim/os/supervisor/calls/sockets.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/net/raw_bytes.h"
#include "sim/os/supervisor/signals.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxControlBytes = 20 << 10;
// A call transfers at most this much unless it waits, so that it copies little more than fits.
constexpr size_t kMaxBytesAtOnce = 1 << 20;
constexpr size_t kMaxPassedDescriptors = 253;
// Linux ignores those that belong to the other direction.
constexpr uint32_t kKnownMessageFlags = MSG_OOB | MSG_PEEK | MSG_DONTROUTE | MSG_CTRUNC |
                                        MSG_TRUNC | MSG_DONTWAIT | MSG_EOR | MSG_WAITALL |
                                        MSG_CONFIRM | MSG_ERRQUEUE | MSG_NOSIGNAL | MSG_MORE |
                                        MSG_WAITFORONE | MSG_CMSG_CLOEXEC;

// The transfer of one message. attempt() continues it, and returns its result once it is complete.
class Transfer {
 public:
  Transfer(const Call& call, int flags) : call_(call), socket_(socket_of(call)), flags_(flags) {
    if ((flags & MSG_OOB) != 0 && socket_->kind.protocol != IPPROTO_TCP)
      call.refuse("MSG_OOB", EOPNOTSUPP);
    if (const uint32_t unknown = flags & ~kKnownMessageFlags)
      call.refuse(fmt::format("flags {:#x}", unknown), EOPNOTSUPP);
  }
  virtual ~Transfer() = default;

  virtual Outcome attempt() = 0;
  virtual Duration timeout() const = 0;
  // The result if a signal or a timeout ends the transfer after some of its bytes.
  Outcome partial() const { return done_ > 0 ? Outcome(done_) : std::nullopt; }
  const net::Socket& socket() const { return *socket_; }
  bool may_wait() const { return may_block(*socket_, flags_); }

  // Called with the number of bytes when the transfer has succeeded, in whole or in part.
  std::function<void(int64_t bytes)> on_success;

 protected:
  Call call_;
  std::shared_ptr<net::Socket> socket_;
  int flags_;
  size_t done_ = 0;  // bytes
};

class Sending final : public Transfer {
 public:
  Sending(const Call& call, int flags, std::string bytes, net::Envelope envelope = {})
      : Transfer(call, flags), bytes_(std::move(bytes)), envelope_(std::move(envelope)) {
    if ((flags & MSG_MORE) != 0 && socket_->kind.protocol == IPPROTO_UDP)
      call.refuse("MSG_MORE with UDP", EOPNOTSUPP);
    const Credentials& ids = call.process.credentials;
    if (!envelope_.sender) envelope_.sender = ucred{call.process.id, ids.user.real, ids.group.real};
    envelope_.is_urgent = (flags & MSG_OOB) != 0;
    call.log_output(*socket_, bytes_);
  }

  Outcome attempt() override {
    // An error that follows some bytes is left for the next call.
    if (done_ > 0 && (socket_->events(call_.thread) & POLLERR) != 0) return partial();
    const int64_t result = socket_->send(std::string_view(bytes_).substr(done_), envelope_);
    if (const std::string request = socket_->take_unsupported_request(); !request.empty())
      call_.unsupported(request);
    if (result == -EAGAIN) return std::nullopt;
    if (result == -EPIPE && done_ == 0 && (flags_ & MSG_NOSIGNAL) == 0 &&
        socket_->kind.type == SOCK_STREAM) {
      call_.raise(SIGPIPE);
    }
    if (result < 0) return partial().value_or(result);
    envelope_.rights.clear();
    done_ += result;
    return done_ < bytes_.size() && may_wait() ? std::nullopt : Outcome(done_);
  }
  Duration timeout() const override { return socket_->options.send_timeout; }

 private:
  std::string bytes_;
  net::Envelope envelope_;
};

class Receiving final : public Transfer {
 public:
  Receiving(const Call& call, int flags, Buffers buffers)
      : Transfer(call, (flags & MSG_ERRQUEUE) != 0 ? flags | MSG_DONTWAIT : flags),
        buffers_(std::move(buffers)),
        capacity_(total_size(buffers_)) {}

  Outcome attempt() override {
    if ((flags_ & MSG_ERRQUEUE) != 0) return std::nullopt;
    if ((flags_ & MSG_OOB) != 0) return receive_urgent();
    // The handler of SIGURG must find the urgent byte before a read skips it.
    if (socket_->is_at_mark() && (done_ > 0 || has_unblocked_signal())) return partial();
    const bool is_stream = socket_->kind.type == SOCK_STREAM;
    const bool peeks = (flags_ & MSG_PEEK) != 0;
    // An error that follows some bytes is left for the next call.
    if (done_ > 0 && socket_->unread_bytes() == 0 && (socket_->events(call_.thread) & POLLERR) != 0)
      return partial();
    net::Message message;
    const int64_t result = socket_->receive(capacity_ - done_, peeks, message);
    if (result == -EAGAIN) return std::nullopt;
    if (result < 0) return partial().value_or(result);
    const bool is_tcp = socket_->kind.protocol == IPPROTO_TCP;
    if (!is_tcp || (flags_ & MSG_TRUNC) == 0) scatter(call_, buffers_, message.bytes, done_);
    if (is_tcp && peeks && (flags_ & MSG_WAITALL) != 0 && message.bytes.size() < capacity_ &&
        may_wait() && (socket_->events(call_.thread) & POLLRDHUP) == 0)
      call_.unsupported("MSG_PEEK with MSG_WAITALL");
    done_ += message.bytes.size();
    envelope = std::move(message.envelope);
    is_truncated = result > std::ssize(message.bytes);
    if (!is_stream && (flags_ & MSG_TRUNC) != 0) return result;
    const bool goes_on = is_stream && (flags_ & MSG_WAITALL) != 0 && !peeks && result > 0 &&
                         done_ < capacity_ && envelope.rights.empty() && may_wait() &&
                         !socket_->is_at_mark();
    return goes_on ? std::nullopt : Outcome(done_);
  }
  Duration timeout() const override { return socket_->options.receive_timeout; }

  std::string sender() const { return envelope.address ? encode_address(*envelope.address) : ""; }

  net::Envelope envelope;
  bool is_truncated = false;

 private:
  bool has_unblocked_signal() const {
    return (pending_signals(call_.thread) & ~blocked_signals(call_.thread)) != 0;
  }

  int64_t receive_urgent() {
    std::string byte;
    const int64_t result = socket_->receive_urgent((flags_ & MSG_PEEK) != 0, byte);
    if (result <= 0) return result;
    envelope.is_urgent = true;
    is_truncated = capacity_ == 0;
    if (is_truncated) return 0;
    if ((flags_ & MSG_TRUNC) == 0) scatter(call_, buffers_, byte, 0);
    return result;
  }

  Buffers buffers_;
  size_t capacity_;
};

Outcome finish_transfer(Transfer& transfer, Outcome result) {
  if (result && *result >= 0 && transfer.on_success) transfer.on_success(*result);
  return result;
}

// Waits until `transfer` is complete. `result_of` turns its result into that of the call.
Outcome run_transfer(const Call& call, const std::shared_ptr<Transfer>& transfer,
                     const std::function<Outcome(Outcome)>& result_of = std::identity()) {
  Wait wait{.on_timeout = -EAGAIN};
  if (!transfer->may_wait()) {
    wait.deadline = call.kernel.after({});
  } else if (transfer->timeout() != Duration::zero()) {
    wait.deadline = call.kernel.after(transfer->timeout());
  }
  wait.attempt = [call, transfer, result_of, deadline = wait.deadline] {
    const Outcome before = transfer->partial();
    Outcome result = transfer->attempt();
    if (transfer->partial() != before) {
      call.kernel.has_moved_bytes = true;
      ++call.kernel.progress_without_call;
    }
    if (!result && deadline && call.kernel.time_until(*deadline) <= Duration::zero())
      result = transfer->partial();
    return result_of(finish_transfer(*transfer, result));
  };
  wait.interrupted = [transfer, result_of] {
    return result_of(finish_transfer(*transfer, transfer->partial()));
  };
  if (transfer->may_wait()) wait.alarm = SocketAlarm::make(call, {socket_of(call)});
  return wait_on_socket(call, transfer->timeout(), std::move(wait));
}

// --- Sending ---

std::string bytes_to_send(const Call& call, const Buffers& buffers, int flags) {
  const std::shared_ptr<net::Socket> socket = socket_of(call);
  const bool may_be_short = socket->kind.type == SOCK_STREAM && !may_block(*socket, flags);
  return gather(call, buffers, may_be_short ? kMaxBytesAtOnce : total_size(buffers));
}

net::Envelope envelope_to(const Call& call, const Buffer& address) {
  if (address.address == 0 || address.size == 0) return {};
  return {.address = read_destination(call, address)};
}

template <class T>
T read_control_value(const Call& call, const Buffer& data) {
  if (data.size != sizeof(T)) throw CallError{EINVAL};
  return call.read<T>(data.address);
}

// unix(7): only root may send other ids than its own.
ucred read_claimed_credentials(const Call& call, const Buffer& data) {
  const auto claimed = read_control_value<ucred>(call, data);
  const auto has = [](const Credentials::Ids& ids, uint32_t id) {
    return id == ids.real || id == ids.effective || id == ids.saved;
  };
  const Credentials& own = call.process.credentials;
  const bool is_own =
      claimed.pid == call.process.id && has(own.user, claimed.uid) && has(own.group, claimed.gid);
  if (!is_own && !own.is_root()) throw CallError{EPERM};
  if (call.kernel.find_process(claimed.pid) == nullptr) throw CallError{ESRCH};
  return claimed;
}

// A field of the IP header, from `min` to 255. Nothing for -1, which selects the socket's option.
std::optional<int> read_ip_field(const Call& call, const Buffer& data, int min) {
  const int value = read_control_value<int>(call, data);
  if (value < min || value > UINT8_MAX) throw CallError{EINVAL};
  return value == -1 ? std::nullopt : std::optional(value);
}

void read_control_message(const Call& call, const cmsghdr& entry, const Buffer& data,
                          net::Envelope& envelope) {
  const int level = entry.cmsg_level;
  const int type = entry.cmsg_type;
  if (level == SOL_SOCKET && type == SCM_RIGHTS) {
    const size_t count = data.size / sizeof(int);
    if (envelope.rights.size() + count > kMaxPassedDescriptors) throw CallError{EINVAL};
    for (const int descriptor : call.read_array<int>(data.address, count))
      envelope.rights.push_back(call.descriptor(descriptor).description);
  } else if (level == SOL_SOCKET && type == SCM_CREDENTIALS) {
    envelope.sender = read_claimed_credentials(call, data);
  } else if (level == IPPROTO_IP && type == IP_PKTINFO) {
    envelope.local =
        net::Endpoint{ntohl(read_control_value<in_pktinfo>(call, data).ipi_spec_dst.s_addr)};
  } else if (level == IPPROTO_IPV6 && type == IPV6_PKTINFO) {
    envelope.local = ipv6_endpoint(read_control_value<in6_pktinfo>(call, data).ipi6_addr);
  } else if (level == IPPROTO_IP && type == IP_TTL) {
    envelope.ipv4.hop_limit = read_ip_field(call, data, 1);
  } else if (level == IPPROTO_IP && type == IP_TOS) {
    envelope.ipv4.traffic_class =
        data.size == 1 ? call.read<uint8_t>(data.address) : read_ip_field(call, data, 0);
  } else if (level == IPPROTO_IPV6 && type == IPV6_HOPLIMIT) {
    envelope.ipv6.hop_limit = read_ip_field(call, data, -1);
  } else if (level == IPPROTO_IPV6 && type == IPV6_TCLASS) {
    envelope.ipv6.traffic_class = read_ip_field(call, data, -1);
  } else {
    call.refuse(fmt::format("control message of level {}, type {}", level, type), EINVAL);
  }
}

void read_control_messages(const Call& call, const msghdr& header, net::Envelope& envelope) {
  if (header.msg_controllen > kMaxControlBytes) throw CallError{ENOBUFS};
  const auto control = reinterpret_cast<Address>(header.msg_control);
  for (size_t at = 0; at + sizeof(cmsghdr) <= header.msg_controllen;) {
    const auto entry = call.read<cmsghdr>(control + at);
    if (entry.cmsg_len < sizeof(entry) || entry.cmsg_len > header.msg_controllen - at)
      throw CallError{EINVAL};
    read_control_message(call, entry,
                         {control + at + sizeof(entry), entry.cmsg_len - sizeof(entry)}, envelope);
    at += CMSG_ALIGN(entry.cmsg_len);
  }
}

Buffers buffers_of(const Call& call, const msghdr& header) {
  return read_buffers(call, reinterpret_cast<Address>(header.msg_iov), header.msg_iovlen);
}

std::shared_ptr<Transfer> sending_of(const Call& call, Address message, int flags) {
  const auto header = call.read<msghdr>(message);
  net::Envelope envelope =
      envelope_to(call, {reinterpret_cast<Address>(header.msg_name), header.msg_namelen});
  read_control_messages(call, header, envelope);
  return std::make_shared<Sending>(
      call, flags, bytes_to_send(call, buffers_of(call, header), flags), std::move(envelope));
}

Outcome sys_sendto(const Call& call) {
  const int flags = call.integer(3);
  std::string bytes = bytes_to_send(call, {{call[1], call[2]}}, flags);
  return run_transfer(call, std::make_shared<Sending>(
                                call, flags, std::move(bytes),
                                envelope_to(call, {call[4], static_cast<socklen_t>(call[5])})));
}

// --- Receiving ---

// The control messages for a buffer of `capacity` bytes.
struct ControlMessages {
  size_t room() const { return capacity - bytes.size(); }

  void add(std::pair<int, int> level_and_type, const std::string& data) {
    is_truncated |= room() < CMSG_LEN(data.size());
    if (room() < sizeof(cmsghdr)) return;
    cmsghdr entry{};
    entry.cmsg_len = std::min<size_t>(room(), CMSG_LEN(data.size()));
    entry.cmsg_level = level_and_type.first;
    entry.cmsg_type = level_and_type.second;
    bytes += net::raw_bytes(entry) + data;
    bytes.resize(std::min<size_t>(capacity, CMSG_ALIGN(bytes.size())));
  }

  size_t capacity = 0;
  std::string bytes;
  bool is_truncated = false;
};

// Opens the descriptors that `control` and the process have room for. The others are dropped.
void add_rights(const Call& call, const net::Envelope& envelope, int flags,
                ControlMessages& control) {
  std::string numbers;
  for (const std::shared_ptr<Description>& right : envelope.rights) {
    const int number = call.process.descriptors.lowest_free(0);
    if (CMSG_LEN(numbers.size() + sizeof(number)) > control.room() ||
        static_cast<rlim_t>(number) >= call.process.limits[RLIMIT_NOFILE].rlim_cur) {
      control.is_truncated = true;
      break;
    }
    call.install(right, (flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0);
    numbers += net::raw_bytes(number);
  }
  if (!numbers.empty()) control.add({SOL_SOCKET, SCM_RIGHTS}, numbers);
}

void add_ip_fields(const net::SocketOptions& options, const net::Envelope& envelope,
                   ControlMessages& control) {
  const net::IpFields& ipv4 = envelope.ipv4;
  const net::IpFields& ipv6 = envelope.ipv6;
  if (options.receives_ttl != 0 && ipv4.hop_limit)
    control.add({IPPROTO_IP, IP_TTL}, net::raw_bytes(*ipv4.hop_limit));
  if (options.receives_tos != 0 && ipv4.traffic_class)
    control.add({IPPROTO_IP, IP_TOS}, net::raw_bytes(static_cast<uint8_t>(*ipv4.traffic_class)));
  if (options.receives_hop_limit != 0 && ipv6.hop_limit)
    control.add({IPPROTO_IPV6, IPV6_HOPLIMIT}, net::raw_bytes(*ipv6.hop_limit));
  if (options.receives_traffic_class != 0 && ipv6.traffic_class)
    control.add({IPPROTO_IPV6, IPV6_TCLASS}, net::raw_bytes(*ipv6.traffic_class));
}

void write_control_messages(const Call& call, const Receiving& done, int flags, msghdr& header) {
  ControlMessages control{.capacity = header.msg_control == nullptr ? 0 : header.msg_controllen};
  const net::SocketOptions& options = done.socket().options;
  if (options.pass_credentials != 0 && done.envelope.sender)
    control.add({SOL_SOCKET, SCM_CREDENTIALS}, net::raw_bytes(*done.envelope.sender));
  if (const std::optional<net::Endpoint>& local = done.envelope.local) {
    const std::string interface = net::raw_bytes(local->is_loopback() ? 1 : 2);
    const std::string ipv4 = local->address_bytes(AF_INET);
    if (options.ipv6_packet_info != 0)
      control.add({IPPROTO_IPV6, IPV6_PKTINFO}, local->address_bytes(AF_INET6) + interface);
    if (options.packet_info != 0 && !local->is_ipv6())
      control.add({IPPROTO_IP, IP_PKTINFO}, interface + ipv4 + ipv4);
  }
  add_ip_fields(options, done.envelope, control);
  add_rights(call, done.envelope, flags, control);
  if (!control.bytes.empty())
    call.write_bytes(reinterpret_cast<Address>(header.msg_control), control.bytes);
  header.msg_controllen = control.bytes.size();
  if (control.is_truncated) header.msg_flags |= MSG_CTRUNC;
}

std::shared_ptr<Transfer> receiving_of(const Call& call, Address message, int flags) {
  auto header = call.read<msghdr>(message);
  const auto receiving = std::make_shared<Receiving>(call, flags, buffers_of(call, header));
  receiving->on_success = [call, message, flags, header, &done = *receiving](int64_t) mutable {
    if (header.msg_name != nullptr) {
      const std::string sender = done.sender();
      call.write_bytes(reinterpret_cast<Address>(header.msg_name),
                       sender.substr(0, header.msg_namelen));
      header.msg_namelen = sender.size();
    }
    header.msg_flags = (flags & MSG_CMSG_CLOEXEC) | (done.is_truncated ? MSG_TRUNC : 0) |
                       (done.envelope.is_urgent ? MSG_OOB : 0);
    write_control_messages(call, done, flags, header);
    call.write(message, header);
  };
  return receiving;
}

Outcome sys_recvfrom(const Call& call) {
  const auto receiving =
      std::make_shared<Receiving>(call, call.integer(3), Buffers{{call[1], call[2]}});
  if (call[4] != 0) {
    receiving->on_success = [call, &done = *receiving](int64_t) {
      write_address(call, done.sender(), call[4], call[5]);
    };
  }
  return run_transfer(call, receiving);
}

// sendmmsg(2) and recvmmsg(2). Only the first message is waited for, as with MSG_WAITFORONE.
Outcome transfer_many(const Call& call,
                      std::shared_ptr<Transfer> (*transfer_of)(const Call&, Address, int)) {
  const size_t count = std::min<size_t>(static_cast<uint32_t>(call[2]), IOV_MAX);
  if (count == 0) return 0;
  const auto entry = [call](size_t index) { return call[1] + index * sizeof(mmsghdr); };
  const auto go_on = [=](Outcome result) -> Outcome {
    if (!result || *result < 0) return result;
    size_t done = 0;
    while (result && *result >= 0) {
      call.write(entry(done) + offsetof(mmsghdr, msg_len), static_cast<uint32_t>(*result));
      if (++done == count) break;
      const auto next = transfer_of(call, entry(done), call.integer(3) | MSG_DONTWAIT);
      result = finish_transfer(*next, next->attempt());
    }
    if (!result && (call[3] & MSG_WAITFORONE) == 0 && may_block(*socket_of(call), call.integer(3)))
      call.unsupported("waiting for further messages");
    return done;
  };
  return run_transfer(call, transfer_of(call, entry(0), call.integer(3)), go_on);
}

}  // namespace

Outcome read_socket(const Call& call, const Buffers& buffers) {
  if (total_size(buffers) == 0) return 0;
  return run_transfer(call, std::make_shared<Receiving>(call, 0, buffers));
}

Outcome write_socket(const Call& call, const Buffers& buffers) {
  return run_transfer(call, std::make_shared<Sending>(call, 0, bytes_to_send(call, buffers, 0)));
}

Family socket_io_calls() {
  return {
      {"sendto", sys_sendto},
      {"sendmsg", [](const Call& c) { return run_transfer(c, sending_of(c, c[1], c.integer(2))); }},
      {"sendmmsg", [](const Call& call) { return transfer_many(call, sending_of); }},
      {"recvfrom", sys_recvfrom},
      {"recvmsg",
       [](const Call& c) { return run_transfer(c, receiving_of(c, c[1], c.integer(2))); }},
      {"recvmmsg", [](const Call& call) { return transfer_many(call, receiving_of); }}};
}

}  // namespace seedbed::guest
