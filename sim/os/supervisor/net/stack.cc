#include "sim/os/supervisor/net/stack.h"

#include <algorithm>
#include <cerrno>

#include "sim/core/hash.h"
#include "sim/os/supervisor/net/name_server.h"

namespace seedbed::guest::net {
namespace {

// The default of ip_local_port_range.
constexpr uint32_t kFirstEphemeralPort = 32768;
constexpr uint32_t kEphemeralPorts = 28232;
// Each incarnation begins elsewhere in that range.
constexpr uint32_t kPortsPerIncarnation = 1000;

// True if the socket of `binding`, when bound to `local`, has the address of `end`.
bool covers_address(const Binding& binding, Endpoint local, Endpoint end) {
  if (!local.is_wildcard()) return local.with_port(0) == end.with_port(0);
  return local.is_ipv6() == end.is_ipv6() || (local.is_ipv6() && binding.options->ipv6_only == 0);
}

Endpoint loopback_for(Endpoint end) {
  return end.is_ipv6() ? kIpv6Loopback : Endpoint{kLoopbackAddress};
}

// The rules of SO_REUSEADDR and SO_REUSEPORT in socket(7).
bool may_share_port(const Binding& newcomer, const Binding& holder) {
  const SocketOptions& a = *newcomer.options;
  const SocketOptions& b = *holder.options;
  return (a.reuse_port != 0 && b.reuse_port != 0) ||
         (a.reuse_address != 0 && b.reuse_address != 0 && !holder.backlog);
}

// The range of the holders of `port`, in the order in which they took it.
template <class Bindings>
auto holders_of(const Bindings& bindings, uint16_t port) {
  return std::pair(bindings.lower_bound({port, 0}), bindings.upper_bound({port, UINT64_MAX}));
}

}  // namespace

NetworkStack::NetworkStack(StackOptions options)
    : options_(std::move(options)), ports_tried_(options_.incarnation * kPortsPerIncarnation) {}

// --- Addresses and ports ---

bool NetworkStack::is_local(Endpoint end) const {
  return end.is_wildcard() || end.is_loopback() ||
         (end.address == options_.address && (!end.is_ipv6() || end.prefix == kNodePrefix));
}

int NetworkStack::route(const Binding& binding, Endpoint to) const {
  if (binding.local.is_ipv6() != to.is_ipv6() && !covers_address(binding, binding.local, to))
    return to.is_ipv6() ? -EAFNOSUPPORT : -ENETUNREACH;
  if (!is_local(binding.local)) return -ENETUNREACH;  // IP_FREEBIND
  if (is_local(to)) return 0;
  if (to.is_ipv6() && to.prefix != kNodePrefix) return -ENETUNREACH;
  if (binding.local.is_loopback()) return -EINVAL;
  const auto has_address = [&](const Host& host) { return host.address == to.address; };
  if (std::any_of(options_.hosts.begin(), options_.hosts.end(), has_address)) return 0;
  if (to.is_ipv6()) return -EHOSTUNREACH;
  return (to.address ^ kSubnet) >> (32 - kSubnetBits) == 0 ? -EHOSTUNREACH : -ENETUNREACH;
}

bool NetworkStack::is_taken(const Binding& binding, Endpoint wanted) const {
  const auto [first, last] = holders_of(bindings_, wanted.port);
  return std::any_of(first, last, [&](const auto& entry) {
    const Binding& holder = *entry.second;
    return &holder != &binding && holder.is_tcp == binding.is_tcp &&
           (covers_address(holder, holder.local, wanted) ||
            covers_address(binding, wanted, holder.local)) &&
           !may_share_port(binding, holder);
  });
}

int NetworkStack::bind(Binding& binding, Endpoint wanted) {
  if (binding.options->ipv6_only != 0 && !wanted.is_ipv6()) return -EINVAL;
  if (!is_local(wanted) && binding.options->free_bind == 0) return -EADDRNOTAVAIL;
  if (binding.local.port != 0) return -EINVAL;
  if (!binding.is_tcp && wanted.port != 0) options_.on_listen();
  for (uint32_t tries = 0; wanted.port == 0 && tries < kEphemeralPorts; ++tries) {
    const auto port = static_cast<uint16_t>(kFirstEphemeralPort + ports_tried_++ % kEphemeralPorts);
    const auto [first, last] = holders_of(bindings_, port);
    if (first == last) wanted.port = port;
  }
  if (wanted.port == 0 || is_taken(binding, wanted)) return -EADDRINUSE;
  share_port(binding, wanted);
  return 0;
}

void NetworkStack::share_port(Binding& binding, Endpoint local) {
  binding.local = local;
  binding.serial = ++last_serial_;
  bindings_[{local.port, binding.serial}] = &binding;
  if (!binding.is_tcp) receivers_[{local.port, binding.serial}] = &binding;
}

int NetworkStack::listen(Binding& binding, size_t backlog) {
  if (binding.local.port == 0) {
    if (const int error = bind(binding, binding.local)) return error;
  }
  if (!binding.backlog && is_taken(binding, binding.local)) return -EADDRINUSE;
  binding.backlog = backlog;
  receivers_[{binding.local.port, binding.serial}] = &binding;
  options_.on_listen();
  return 0;
}

void NetworkStack::stop_listening(Binding& binding) {
  binding.backlog.reset();
  ++binding.wakeups;
  for (const auto& connection : std::exchange(binding.accept_queue, {})) {
    connection->abort();
    update(*connection);
  }
}

void NetworkStack::release(Binding& binding) {
  stop_listening(binding);
  bindings_.erase({binding.local.port, binding.serial});
  receivers_.erase({binding.local.port, binding.serial});
}

std::pair<Endpoint, Endpoint> NetworkStack::ends(const Binding& binding, Endpoint to) const {
  Endpoint from = binding.local;
  if (to.is_wildcard()) to = (from.is_wildcard() ? loopback_for(to) : from).with_port(to.port);
  if (from.is_wildcard()) {
    const Endpoint own{options_.address, from.port, to.is_ipv6() ? kNodePrefix : kMappedPrefix};
    from = to.is_loopback() ? loopback_for(to).with_port(from.port) : own;
  }
  return {from, to};
}

// Of several sockets, the most specific one receives. The sender's port chooses among equals.
Binding* NetworkStack::find_receiver(bool is_tcp, Endpoint from, Endpoint to) const {
  std::vector<Binding*> best;
  int best_score = 0;
  const auto [first, last] = holders_of(receivers_, to.port);
  for (auto entry = first; entry != last; ++entry) {
    Binding& binding = *entry->second;
    if (binding.is_tcp != is_tcp || !covers_address(binding, binding.local, to)) continue;
    if (is_tcp ? !binding.backlog : binding.peer.value_or(from) != from) continue;
    const int score = (binding.peer ? 4 : 0) + (binding.local.is_wildcard() ? 0 : 2) +
                      (binding.local.is_ipv6() ? 0 : 1);
    if (score > best_score) best.clear();
    best_score = std::max(best_score, score);
    if (score == best_score) best.push_back(&binding);
  }
  return best.empty() ? nullptr : best[from.port % best.size()];
}

// --- Packets from the program ---

std::shared_ptr<TcpConnection> NetworkStack::connect(const Binding& binding, Endpoint to) {
  const auto [local, peer] = ends(binding, to);
  const uint64_t number = uint64_t{options_.address & 0xffff} << 48 |
                          uint64_t{options_.incarnation & 0xffff} << 32 | ++opened_;
  auto connection = std::make_shared<TcpConnection>(
      TcpConnection::Identity{
          .local = local, .peer = peer, .number = number, .is_loopback = is_local(peer)},
      *binding.options);
  connections_[{number, true}].connection = connection;
  update(*connection);
  return connection;
}

void NetworkStack::update(TcpConnection& connection) {
  has_program_output_ = true;
  if (!connection.identity().is_loopback) return note_change(connection);
  const bool had_news = has_news_;  // the program is running, so it needs no wake-up
  std::vector<Packet> segments;
  connection.poll(now_, segments);
  note_change(connection);
  dispatch(std::move(segments));
  has_news_ = had_news;
}

void NetworkStack::note_change(const TcpConnection& connection) {
  const auto found = connections_.find({connection.identity().number, connection.is_opener()});
  if (found != connections_.end() && found->second.connection.get() == &connection) {
    changed_.insert(found->first);
    reschedule(found->first, found->second);
  } else if (connection.on_change) {  // the stack has forgotten it, but its socket has not
    connection.on_change();
  }
}

void NetworkStack::send_datagram(Packet datagram) {
  has_program_output_ = true;
  const bool had_news = has_news_;
  dispatch({std::move(datagram)});
  has_news_ = had_news;
}

void NetworkStack::dispatch(std::vector<Packet> packets) {
  while (!packets.empty()) {
    std::vector<Packet> answers;
    for (Packet& packet : packets) {
      if (is_local(packet.to)) {
        deliver(packet, answers);
      } else {
        outgoing_.push_back(std::move(packet));
      }
    }
    packets = std::move(answers);
  }
}

// --- Packets for the program ---

void NetworkStack::receive(const Packet& packet, Duration now) {
  now_ = now;
  deliver(packet, outgoing_);
}

void NetworkStack::deliver(const Packet& packet, std::vector<Packet>& answers) {
  if (packet.kind == Packet::Kind::kDatagram || packet.kind == Packet::Kind::kPortUnreachable)
    return deliver_datagram(packet, answers);
  const ConnectionKey key{packet.connection, !packet.from_opener};
  const auto found = connections_.find(key);
  TcpConnection* connection =
      found == connections_.end() ? nullptr : found->second.connection.get();
  if (connection == nullptr && packet.kind == Packet::Kind::kSyn) {
    connection = accept(packet, answers);
  } else if (connection == nullptr || !connection->matches(packet)) {
    if (packet.kind != Packet::Kind::kReset) answers.push_back(refusal_of(packet));
  } else if (connection->state() == TcpConnection::State::kClosed) {
    if (packet.kind != Packet::Kind::kReset) answers.push_back(connection->refusal(packet));
  } else {
    const bool was_accepting = connection->state() == TcpConnection::State::kAccepting;
    const uint64_t wakeups = connection->wakeups();
    connection->receive(packet, now_);
    has_news_ |= connection->wakeups() != wakeups;
    if (was_accepting && connection->was_established()) queue_for_accept(found->second.connection);
  }
  if (connection == nullptr) return;
  if (connection->identity().is_loopback) connection->poll(now_, answers);
  changed_.insert(key);
  reschedule(key, connections_.at(key));
}

void NetworkStack::deliver_datagram(const Packet& packet, std::vector<Packet>& answers) {
  Binding* const receiver = find_receiver(false, packet.from, packet.to);
  if (packet.to == kNameServer && (receiver == nullptr || receiver->local != kNameServer)) {
    if (const auto name = unknown_host_in(options_.hosts, packet.bytes))
      options_.on_unknown_host(*name);
    // As in Docker, the order changes from query to query. Each has a random id.
    const uint64_t order = mix(hash_bytes(packet.bytes), static_cast<uint64_t>(now_.count()));
    if (std::optional<std::string> answer = answer_dns_query(options_.hosts, packet.bytes, order)) {
      answers.push_back({.kind = Packet::Kind::kDatagram,
                         .from = packet.to,
                         .to = packet.from,
                         .bytes = std::move(*answer)});
    }
  } else if (receiver != nullptr) {
    receiver->on_packet(packet);
    has_news_ = true;
  } else if (packet.kind == Packet::Kind::kDatagram) {
    answers.push_back(refusal_of(packet));
  }
}

TcpConnection* NetworkStack::accept(const Packet& syn, std::vector<Packet>& answers) {
  const Binding* const listener = find_receiver(true, syn.from, syn.to);
  if (listener == nullptr) {
    answers.push_back(refusal_of(syn));
    return nullptr;
  }
  // Linux queues one more than the backlog, and ignores further SYNs, so that they are sent again.
  if (listener->accept_queue.size() > listener->backlog) return nullptr;
  constexpr uint32_t kCounterBits = 20;
  const uint32_t counter = 1 + accepted_++ % ((1U << kCounterBits) - 1);
  auto connection = std::make_shared<TcpConnection>(
      TcpConnection::Identity{.local = syn.to,
                              .peer = syn.from,
                              .number = syn.connection,
                              .acceptance = options_.incarnation << kCounterBits | counter,
                              .is_loopback = is_local(syn.from)},
      *listener->options);
  Entry& entry = connections_[{syn.connection, !syn.from_opener}];
  entry.connection = std::move(connection);
  return entry.connection.get();
}

void NetworkStack::queue_for_accept(const std::shared_ptr<TcpConnection>& connection) {
  const TcpConnection::Identity& identity = connection->identity();
  Binding* const listener = find_receiver(true, identity.peer, identity.local);
  if (listener == nullptr) return connection->abort();
  listener->accept_queue.push_back(connection);
  ++listener->wakeups;
}

// --- Time ---

void NetworkStack::reschedule(ConnectionKey key, Entry& entry) {
  const TcpConnection& connection = *entry.connection;
  if (const std::optional<Duration> next = connection.next_deadline(); next != entry.deadline) {
    if (entry.deadline) deadlines_.erase({*entry.deadline, key});
    if (next) deadlines_.insert({*next, key});
    entry.deadline = next;
  }
  if (const std::optional<Duration> end = connection.forgettable_at()) closed_.insert({*end, key});
  if (connection.on_change) connection.on_change();
}

void NetworkStack::forget_closed_connections() {
  while (!closed_.empty() && closed_.begin()->first <= now_) {
    const ConnectionKey key = closed_.extract(closed_.begin()).value().second;
    const auto found = connections_.find(key);
    if (found == connections_.end()) continue;
    if (found->second.connection->forgettable_at().value_or(Duration::max()) > now_) continue;
    connections_.erase(found);
    changed_.erase(key);
  }
}

std::vector<Packet> NetworkStack::poll(Duration now) {
  now_ = now;
  has_program_output_ = false;
  std::vector<Packet> packets;
  for (const auto& [deadline, key] : deadlines_) {
    if (deadline > now) break;
    changed_.insert(key);
  }
  for (const ConnectionKey& key : std::exchange(changed_, {})) {
    Entry& entry = connections_.at(key);
    const uint64_t wakeups = entry.connection->wakeups();
    entry.connection->poll(now, packets);
    has_news_ |= entry.connection->wakeups() != wakeups;
    reschedule(key, entry);
  }
  dispatch(std::move(packets));
  forget_closed_connections();
  return std::exchange(outgoing_, {});
}

std::optional<Duration> NetworkStack::next_deadline() const {
  if (deadlines_.empty()) return std::nullopt;
  return std::max(deadlines_.begin()->first, now_);
}

std::vector<Packet> NetworkStack::farewells() const {
  std::vector<Packet> packets;
  for (const auto& [key, entry] : connections_) {
    if (entry.connection->identity().is_loopback) continue;
    if (std::optional<Packet> last = entry.connection->farewell())
      packets.push_back(std::move(*last));
  }
  return packets;
}

}  // namespace seedbed::guest::net
