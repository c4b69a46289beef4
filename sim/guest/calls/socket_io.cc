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

#include "sim/guest/calls/sockets.h"
#include "sim/guest/calls/table.h"
#include "sim/guest/signals.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxControlBytes = 20 << 10;
// A call transfers at most this much unless it waits, so that it copies little more than fits.
constexpr size_t kMaxBytesAtOnce = 1 << 20;

// The transfer of one message. attempt() continues it, and returns its result once it is complete.
class Transfer {
 public:
  Transfer(const Call& call, int flags) : call_(call), socket_(socket_of(call)), flags_(flags) {
    if ((flags & MSG_OOB) != 0)
      throw CallError{static_cast<int>(-call.unsupported("MSG_OOB", EOPNOTSUPP))};
  }
  virtual ~Transfer() = default;

  virtual Outcome attempt() = 0;
  virtual Duration timeout() const = 0;
  // The result if a signal or a timeout ends the transfer after some of its bytes.
  Outcome partial() const { return done_ > 0 ? Outcome(done_) : std::nullopt; }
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
    call.log_sent(bytes_);
  }

  Outcome attempt() override {
    const int64_t result = socket_->send(std::string_view(bytes_).substr(done_), envelope_);
    if (result == -EAGAIN) return std::nullopt;
    if (result == -EPIPE && done_ == 0 && (flags_ & MSG_NOSIGNAL) == 0 &&
        socket_->kind.type == SOCK_STREAM) {
      send_signal(call_.kernel, call_.process, signal_from(call_.process, SIGPIPE, SI_USER),
                  &call_.thread);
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
      : Transfer(call, flags), buffers_(std::move(buffers)), capacity_(total_size(buffers_)) {}

  Outcome attempt() override {
    if ((flags_ & MSG_ERRQUEUE) != 0) return std::nullopt;
    const bool is_stream = socket_->kind.type == SOCK_STREAM;
    const bool peeks = (flags_ & MSG_PEEK) != 0;
    // An error that follows some bytes is left for the next call.
    if (done_ > 0 && socket_->unread_bytes() == 0 && (socket_->events(call_.thread) & POLLERR) != 0)
      return partial();
    net::Message message;
    const int64_t result = socket_->receive(capacity_ - done_, peeks, message);
    if (result == -EAGAIN) return std::nullopt;
    if (result < 0) return partial().value_or(result);
    scatter(call_, buffers_, message.bytes, done_);
    done_ += message.bytes.size();
    envelope = std::move(message.envelope);
    is_truncated = result > std::ssize(message.bytes);
    if (!is_stream && (flags_ & MSG_TRUNC) != 0) return result;
    const bool goes_on = is_stream && (flags_ & MSG_WAITALL) != 0 && !peeks && result > 0 &&
                         done_ < capacity_ && envelope.rights.empty() && may_wait();
    return goes_on ? std::nullopt : Outcome(done_);
  }
  Duration timeout() const override { return socket_->options.receive_timeout; }

  std::string sender() const { return envelope.address ? encode_address(*envelope.address) : ""; }

  net::Envelope envelope;
  bool is_truncated = false;

 private:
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
    Outcome result = transfer->attempt();
    if (!result && deadline && call.kernel.time_until(*deadline) <= Duration::zero())
      result = transfer->partial();
    return result_of(finish_transfer(*transfer, result));
  };
  wait.interrupted = [transfer, result_of] {
    return result_of(finish_transfer(*transfer, transfer->partial()));
  };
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

// The descriptors in the control messages of `header`. Other control messages are ignored.
std::vector<std::shared_ptr<Description>> read_rights(const Call& call, const msghdr& header) {
  if (header.msg_controllen > kMaxControlBytes) throw CallError{ENOBUFS};
  const auto control = reinterpret_cast<Address>(header.msg_control);
  std::vector<std::shared_ptr<Description>> rights;
  for (size_t at = 0; at + sizeof(cmsghdr) <= header.msg_controllen;) {
    const auto entry = call.read<cmsghdr>(control + at);
    if (entry.cmsg_len < sizeof(entry) || entry.cmsg_len > header.msg_controllen - at)
      throw CallError{EINVAL};
    const bool has_rights = entry.cmsg_level == SOL_SOCKET && entry.cmsg_type == SCM_RIGHTS;
    const size_t count = has_rights ? (entry.cmsg_len - sizeof(entry)) / sizeof(int) : 0;
    for (const int descriptor : call.read_array<int>(control + at + sizeof(entry), count)) {
      rights.push_back(call.descriptor(descriptor).description);
    }
    at += CMSG_ALIGN(entry.cmsg_len);
  }
  return rights;
}

Buffers buffers_of(const Call& call, const msghdr& header) {
  return read_buffers(call, reinterpret_cast<Address>(header.msg_iov), header.msg_iovlen);
}

std::shared_ptr<Transfer> sending_of(const Call& call, Address message, int flags) {
  const auto header = call.read<msghdr>(message);
  net::Envelope envelope =
      envelope_to(call, {reinterpret_cast<Address>(header.msg_name), header.msg_namelen});
  envelope.rights = read_rights(call, header);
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

// Opens the descriptors that `header` has room for, and describes them in its control buffer.
void write_rights(const Call& call, const net::Envelope& envelope, int flags, msghdr& header) {
  const size_t room = std::exchange(header.msg_controllen, 0);
  const size_t count =
      std::min(envelope.rights.size(), (room - std::min(room, sizeof(cmsghdr))) / sizeof(int));
  if (count < envelope.rights.size()) header.msg_flags |= MSG_CTRUNC;
  if (count == 0) return;
  std::vector<int> descriptors(count);
  for (size_t i = 0; i < count; ++i) {
    descriptors[i] = static_cast<int>(
        call.install(envelope.rights[i], (flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0));
  }
  cmsghdr entry{};
  entry.cmsg_len = CMSG_LEN(count * sizeof(int));
  entry.cmsg_level = SOL_SOCKET;
  entry.cmsg_type = SCM_RIGHTS;
  const auto control = reinterpret_cast<Address>(header.msg_control);
  call.write(control, entry);
  call.write_array(control + sizeof(entry), descriptors);
  header.msg_controllen = std::min<size_t>(room, CMSG_SPACE(count * sizeof(int)));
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
    header.msg_flags = done.is_truncated ? MSG_TRUNC : 0;
    write_rights(call, done.envelope, flags, header);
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
