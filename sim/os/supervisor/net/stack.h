// NetworkStack: the ports and TCP connections of one incarnation of a node. The program's sockets
// use it from one side. Its owner carries packets to and from other nodes, and keeps its time.
//
//   auto stack = std::make_shared<NetworkStack>(StackOptions{.address = own, .hosts = all});
//   Guest guest({.command = command, .files = files, .network = stack}, port);
//   guest.run(port);
//   for (const Packet& packet : stack->poll(now)) send(packet);
//   stack->receive(packet, now);
//   if (stack->take_news()) guest.run(port);
//
// Packets between two sockets of the node arrive at once, and never reach the owner. No real socket
// is involved. No operation visits all connections, except farewells().
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/net/options.h"
#include "sim/os/supervisor/net/packet.h"
#include "sim/os/supervisor/net/tcp.h"

namespace seedbed::guest::net {

class Socket;

// The nodes are in the subnet 10.0.0.0/16, and in fd00::/64.
inline constexpr IpAddress kSubnet = 0x0a000000;
inline constexpr int kSubnetBits = 16;

struct Host {
  std::string name;
  IpAddress address = kAnyAddress;
};

struct StackOptions {
  IpAddress address = kSubnet + 1;
  uint32_t incarnation = 1;  // keeps the connections of two incarnations apart
  // All nodes, this one included. Only the name server knows a name that several of them share.
  std::vector<Host> hosts;
  bool lists_ipv6_address = true;  // of its interface; programs can use it either way
  std::string host_name = {};      // empty: the first name of this node in `hosts`
  // Called when a socket begins to serve a port, and for each look-up of an unknown host.
  std::function<void()> on_listen = [] {};
  std::function<void(const std::string& name)> on_unknown_host = [](const std::string&) {};
};

// The port that a TCP or UDP socket holds.
struct Binding {
  bool is_tcp = true;
  const SocketOptions* options = nullptr;  // of the socket
  Endpoint local;                          // port 0: not bound
  uint64_t serial = 0;                     // orders the holders of a port by when they took it
  uint64_t wakeups = 0;

  // TCP:
  std::optional<size_t> backlog;  // set while the socket listens
  std::deque<std::shared_ptr<TcpConnection>> accept_queue;

  // UDP:
  std::optional<Endpoint> peer;  // only its packets are taken
  std::function<void(const Packet& packet)> on_packet;
};

class NetworkStack {
 public:
  explicit NetworkStack(StackOptions options);

  // --- For the owner. Times are those of the node's monotonic clock. ---

  void receive(const Packet& packet, Duration now);
  // Fires the timers that are due, and returns the packets for other nodes.
  std::vector<Packet> poll(Duration now);
  // When to call poll() again, unless the program runs or a packet arrives first.
  std::optional<Duration> next_deadline() const;
  // True if, since the last call, receive() or poll() has changed what a socket shows.
  bool take_news() { return std::exchange(has_news_, false); }
  // True if the program has used a socket since the last poll().
  bool has_program_output() const { return has_program_output_; }
  // What the kernel sends when the program is killed: a FIN or a reset on each connection.
  std::vector<Packet> farewells() const;

  // --- For the supervisor. Errors are negative errno values. ---

  const StackOptions& options() const { return options_; }
  void set_time(Duration now) { now_ = now; }
  // 0 if packets can be sent from `binding` to `to`.
  int route(const Binding& binding, Endpoint to) const;
  // Takes the port `wanted`, or any free one for port 0. `binding` must be released before it goes.
  int bind(Binding& binding, Endpoint wanted);
  // Registers the port of an accepted socket, which it shares with the listener.
  void share_port(Binding& binding, Endpoint local);
  int listen(Binding& binding, size_t backlog);
  // Resets the connections that wait to be accepted.
  void stop_listening(Binding& binding);
  void release(Binding& binding);
  // The two ends of a packet from `binding` to `to`, with the wildcard addresses filled in.
  std::pair<Endpoint, Endpoint> ends(const Binding& binding, Endpoint to) const;
  std::shared_ptr<TcpConnection> connect(const Binding& binding, Endpoint to);
  // To be called after the program has changed `connection`.
  void update(TcpConnection& connection);
  // To be called instead after a change that need not send anything before the next poll().
  void note_change(const TcpConnection& connection);
  void send_datagram(Packet datagram);

  // The bound Unix sockets, by SocketAddress::key.
  using UnixSockets = std::map<std::string, std::weak_ptr<Socket>>;
  UnixSockets unix_sockets;
  // Those whose files lie on the disk, which other nodes may use too.
  std::shared_ptr<UnixSockets> sockets_on_disk = std::make_shared<UnixSockets>();

 private:
  using ConnectionKey = std::pair<uint64_t, bool>;  // its number, and whether it was opened here
  using Bindings = std::map<std::pair<uint16_t, uint64_t>, Binding*>;  // by port and serial
  using Timetable = std::set<std::pair<Duration, ConnectionKey>>;
  struct Entry {
    std::shared_ptr<TcpConnection> connection;
    std::optional<Duration> deadline = std::nullopt;  // under which it is in deadlines_
  };

  bool is_local(Endpoint end) const;
  bool is_taken(const Binding& binding, Endpoint wanted) const;
  Binding* find_receiver(bool is_tcp, Endpoint from, Endpoint to) const;
  // These append the packets that answer to `answers`.
  void deliver(const Packet& packet, std::vector<Packet>& answers);
  void deliver_datagram(const Packet& packet, std::vector<Packet>& answers);
  TcpConnection* accept(const Packet& syn, std::vector<Packet>& answers);
  void queue_for_accept(const std::shared_ptr<TcpConnection>& connection);
  // Delivers the local `packets` and their answers, and keeps the others for poll().
  void dispatch(std::vector<Packet> packets);
  // Enters the times of a connection that has changed into the timetables, and tells its socket.
  void reschedule(ConnectionKey key, Entry& entry);
  void forget_closed_connections();

  StackOptions options_;
  Duration now_{};
  Bindings bindings_;
  Bindings receivers_;  // those of bindings_ that use UDP or have listened
  uint64_t last_serial_ = 0;
  std::map<ConnectionKey, Entry> connections_;
  std::set<ConnectionKey> changed_;  // since the last poll()
  Timetable deadlines_;              // each connection's next_deadline()
  Timetable closed_;  // each connection's forgettable_at(), and outdated values of it
  std::vector<Packet> outgoing_;
  uint32_t ports_tried_;
  uint32_t opened_ = 0;
  uint32_t accepted_ = 0;
  bool has_news_ = false;
  bool has_program_output_ = false;
};

}  // namespace seedbed::guest::net
