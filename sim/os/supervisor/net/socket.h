// Socket: what the system calls of sockets need from each family. A member function does what the
// call of its name does, and returns a negative errno on failure. None waits: it returns -EAGAIN,
// and the caller tries again.
#pragma once

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/os/supervisor/description.h"
#include "sim/os/supervisor/net/options.h"
#include "sim/os/supervisor/net/packet.h"

namespace seedbed::guest::net {

class NetworkStack;

struct SocketAddress {
  int family = AF_UNSPEC;
  Endpoint endpoint;        // AF_INET and AF_INET6. For AF_NETLINK, `address` is the port id.
  std::string path;         // AF_UNIX; an abstract name begins with a zero byte
  std::string key;          // AF_UNIX: identifies the socket file, or is the abstract name
  bool is_on_disk = false;  // AF_UNIX: the socket file is
};

// Fields of a datagram's IP header. A sender leaves a field empty to use its socket's option.
struct IpFields {
  std::optional<int> hop_limit;
  std::optional<int> traffic_class;
};

// What accompanies the bytes of a message.
struct Envelope {
  std::optional<SocketAddress> address;              // of the receiver, or of the sender
  std::vector<std::shared_ptr<Description>> rights;  // SCM_RIGHTS
  std::optional<ucred> sender;                       // SCM_CREDENTIALS
  std::optional<Endpoint> local;                     // IP_PKTINFO: the address of this end
  IpFields ipv4;                                     // IP_TTL and IP_TOS
  IpFields ipv6;                                     // IPV6_HOPLIMIT and IPV6_TCLASS
  bool is_urgent = false;                            // MSG_OOB of TCP: the last byte that is taken
};

struct Message {
  std::string bytes;
  Envelope envelope;
};

// What ss(8) shows of a socket, apart from its addresses.
struct SocketStatus {
  uint8_t state = 0;         // such as TCP_LISTEN, which Linux uses for all families
  size_t receive_queue = 0;  // in bytes; of a listener, the connections that wait
  size_t send_queue = 0;     // in bytes; of a listener, its backlog
};

inline constexpr ucred kNoCredentials{0, ~uid_t{0}, ~gid_t{0}};

// Lets a poller skip a socket until that has changed.
class SocketWatcher {
 public:
  virtual ~SocketWatcher() = default;
  // The socket may be in the middle of its change, so this must not look at it.
  virtual void on_socket_change() = 0;
};

class Socket : public Description {
 public:
  struct Kind {
    int family = AF_UNSPEC;
    int type = SOCK_STREAM;
    int protocol = 0;
  };

  explicit Socket(const Kind& socket_kind) : kind(socket_kind) { flags = O_RDWR; }
  ~Socket() override { notify_watchers(); }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  virtual int64_t bind(const SocketAddress& address) = 0;
  // TCP returns -EINPROGRESS, then -EALREADY while the handshake lasts, and then its result.
  virtual int64_t connect(const SocketAddress& address) = 0;
  virtual int64_t listen(size_t /*backlog*/) { return -EOPNOTSUPP; }
  virtual int64_t accept(std::shared_ptr<Socket>& /*accepted*/) { return -EOPNOTSUPP; }
  virtual int64_t shut_down(bool /*reading*/, bool /*writing*/) { return -EOPNOTSUPP; }
  // Returns the number of bytes that were taken.
  virtual int64_t send(std::string_view bytes, const Envelope& envelope) = 0;
  // Returns the size of `message`, or that of the whole datagram if it was cut to `max_bytes`.
  virtual int64_t receive(size_t max_bytes, bool peeks, Message& message) = 0;

  // The urgent byte of TCP. receive_urgent() is recv(2) with MSG_OOB, for which nobody waits.
  virtual int64_t receive_urgent(bool /*peeks*/, std::string& /*byte*/) { return -EOPNOTSUPP; }
  // As sockatmark(3).
  virtual bool is_at_mark() const { return false; }
  // True if the peer has announced an urgent byte since the last call.
  virtual bool take_urgent_notice() { return false; }

  virtual SocketAddress local_address() const = 0;
  // Nothing unless the socket is connected.
  virtual std::optional<SocketAddress> peer_address() const = 0;
  // The peer of a socket that accept() has returned, even if the connection has ended since.
  virtual SocketAddress accepted_from() const { return peer_address().value_or(SocketAddress()); }
  // The peer of a TCP or UDP socket, also during the handshake; all zeros if it has none.
  virtual Endpoint remote_end() const { return {.prefix = kZeroPrefix}; }
  virtual bool is_listening() const { return false; }
  // As FIONREAD, which counts only up to an urgent byte.
  virtual size_t unread_bytes() const = 0;
  virtual size_t unacknowledged_bytes() const { return 0; }
  // The pending error as a positive errno, or 0. Reading it clears it.
  virtual int take_error() { return 0; }
  virtual SocketStatus status() const = 0;
  // The `owner` that the other end of a Unix socket had when the two were connected.
  virtual ucred peer_credentials() const { return kNoCredentials; }
  // Describes a request that send() could not serve, once; otherwise empty.
  virtual std::string take_unsupported_request() { return {}; }
  virtual void on_options_changed() { notify_watchers(); }

  // True if the watchers are notified before wakeups() grows or events() gains an event, and before
  // this becomes false.
  virtual bool notifies_watchers() const { return false; }
  void add_watcher(std::weak_ptr<SocketWatcher> watcher) {
    std::erase_if(watchers_, [](const auto& earlier) { return earlier.expired(); });
    watchers_.push_back(std::move(watcher));
  }

  mode_t type() const final { return S_IFSOCK; }

  const Kind kind;
  SocketOptions options;
  mode_t permissions = ACCESSPERMS;  // set by fchmod(2), for the file that bind(2) creates
  ucred owner = kNoCredentials;      // the process that last created, connected or listened on it

 protected:
  void notify_watchers() const {
    for (const std::weak_ptr<SocketWatcher>& weak : watchers_) {
      if (const std::shared_ptr<SocketWatcher> watcher = weak.lock()) watcher->on_socket_change();
    }
  }

 private:
  std::vector<std::weak_ptr<SocketWatcher>> watchers_;
};

using SocketList = std::vector<const Socket*>;

std::shared_ptr<Socket> open_tcp_socket(std::shared_ptr<NetworkStack> stack, int family = AF_INET);
std::shared_ptr<Socket> open_udp_socket(std::shared_ptr<NetworkStack> stack, int family = AF_INET);
// For NETLINK_ROUTE or NETLINK_SOCK_DIAG. The latter calls `list_sockets` during send().
std::shared_ptr<Socket> open_netlink_socket(const NetworkStack& stack, const Socket::Kind& kind,
                                            std::function<SocketList()> list_sockets);
// `stack` holds the names; it may be null if the socket is given no address.
std::shared_ptr<Socket> open_unix_socket(std::shared_ptr<NetworkStack> stack, int type);
// Connects two new Unix sockets, as socketpair(2) does.
void join_unix_sockets(Socket& first, Socket& second);

}  // namespace seedbed::guest::net
