// TCP and UDP between nodes. The tests use the sockets directly, without programs.
#include <gtest/gtest.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <functional>
#include <map>

#include "sim/core/hash.h"
#include "sim/os/supervisor/net/socket.h"
#include "sim/programs/network/node_network.h"
#include "sim/programs/network/words.h"
#include "sim/world/socket_owner.h"
#include "sim/world/world.h"

namespace seedbed::servers {
namespace {

using namespace programs;
using namespace std::chrono_literals;
namespace net = guest::net;
using SocketPtr = std::shared_ptr<net::Socket>;

constexpr NodeId kServer{1};
constexpr NodeId kClient{2};
const net::SocketAddress kService{AF_INET, {ip_address_of(kServer), 80}};

// A node whose program is a function. Its calls block like those of a program.
class SocketNode final : public Process, public SocketOwner {
 public:
  using Body = std::function<void(SocketNode&)>;

  SocketNode(Env& node_env, OrphanedConnections& orphans, Body body)
      : env(node_env),
        body_(std::move(body)),
        news_(env.scheduler()),
        network_(env, {.servers = {kServer}, .clients = {kClient}}, {}, "", orphans,
                 [this] { news_.notify_all(); }) {
    guest::GuestOptions options;
    network_.configure(options);
    stack = options.network;
  }
  void start() override {
    body_(*this);
    network_.flush();
  }
  void close_sockets() override { network_.close_sockets(); }

  int64_t block_on(const std::function<int64_t()>& call) {
    for (;; news_.wait()) {
      const int64_t result = call();
      network_.flush();
      if (result != -EAGAIN && result != -EINPROGRESS && result != -EALREADY) return result;
    }
  }
  void sleep(Duration duration) {
    network_.flush();
    env.sleep(duration);
  }
  int64_t connect(const SocketPtr& socket) {
    return block_on([&] { return socket->connect(kService); });
  }
  SocketPtr connect(const net::SocketOptions& options = {}) {
    SocketPtr socket = net::open_tcp_socket(stack);
    socket->options = options;
    return connect(socket) == 0 ? socket : nullptr;
  }
  SocketPtr accept(const net::SocketOptions& options = {}) {
    if (listener_ == nullptr) {
      listener_ = net::open_tcp_socket(stack);
      listener_->options = options;
      listener_->bind(kService);
      listener_->listen(8);
    }
    SocketPtr accepted;
    block_on([&] { return listener_->accept(accepted); });
    return accepted;
  }
  int64_t write(const SocketPtr& socket, std::string_view bytes) {
    return block_on([&] { return socket->send(bytes, {}); });
  }
  // The bytes, "EOF", or the name of the error.
  std::string read(const SocketPtr& socket, size_t max_bytes = 1 << 20) {
    net::Message message;
    const int64_t result = block_on([&] { return socket->receive(max_bytes, false, message); });
    return result > 0 ? message.bytes : result == 0 ? "EOF" : error_name(result);
  }
  static std::string error_name(int64_t result) {
    return strerrorname_np(static_cast<int>(-result));
  }

  Env& env;
  std::shared_ptr<net::NetworkStack> stack;

 private:
  Body body_;
  Signal news_;
  NodeNetwork network_;
  SocketPtr listener_;
};

// Lists the packets that are sent, and their wording.
class PacketLog final : public EventSink {
 public:
  void on_event(const TraceEvent& event) override {
    if (event.kind != EventKind::kSend || packets.size() >= 100) return;
    const std::string content = content_of_packet(event);
    packets.push_back(name_of_packet(event) + (content.empty() ? "" : " ") + content);
  }
  std::vector<std::string> packets;
};

class TwoNodes {
 public:
  explicit TwoNodes(NetworkOptions network = {}, uint64_t seed = 1)
      : choices_(seed),
        scheduler_(choices_, stacks_, {.limits = {.end = kStart + 3h}}),
        world(scheduler_, {.network = network}) {
    scheduler_.stream().watch(log);
    scheduler_.stream().watch(orphans_);
  }

  // Runs `action` outside of the nodes.
  void at(Duration time, std::function<void()> action) {
    actions_.push_back(std::make_unique<Later>(scheduler_, std::move(action)));
    scheduler_.schedule(*actions_.back(), kStart + time);
  }
  void partition() {
    world.network().cut(kServer, kClient);
    world.network().cut(kClient, kServer);
  }
  void heal() {
    world.network().mend(kServer, kClient);
    world.network().mend(kClient, kServer);
  }
  // Notes `what` with the whole seconds that have passed.
  void note(const std::string& what) {
    notes.push_back(what + " at " + std::to_string((scheduler_.now() - kStart) / 1s));
  }
  void run(const SocketNode::Body& server, const SocketNode::Body& client) {
    for (const auto& [name, body] : {std::pair("n1", server), std::pair("c2", client)}) {
      NodeOptions options{.name = name};
      options.process = [this, own = body](Env& env) {
        return std::make_unique<SocketNode>(env, orphans_, own);
      };
      options.buggify = {.on = Ratio(splits_segments ? 1 : 0, 1), .fires = Ratio(1, 4)};
      world.add_node(std::move(options));
    }
    world.start(kServer);
    world.start(kClient);
    scheduler_.run();
  }

  bool splits_segments = false;
  std::vector<std::string> notes;
  PacketLog log;

 private:
  class Later final : public Action {
   public:
    Later(Scheduler& scheduler, std::function<void()> action)
        : scheduler_(scheduler), action_(std::move(action)) {}
    ~Later() { scheduler_.cancel(*this); }
    void fire() override { action_(); }

   private:
    Scheduler& scheduler_;
    std::function<void()> action_;
  };

  OrphanedConnections orphans_;
  Choices choices_;
  StackPool stacks_;
  Scheduler scheduler_;
  std::vector<std::unique_ptr<Later>> actions_;

 public:
  World world;
};

using Lines = std::vector<std::string>;

void echo(SocketNode& node) {
  for (;;) {
    const SocketPtr socket = node.accept();
    for (std::string text; !(text = node.read(socket)).starts_with('E');) node.write(socket, text);
  }
}

TEST(Tcp, AcknowledgementsTravelWithRequestsAndAnswers) {
  TwoNodes nodes;
  nodes.run(echo, [](SocketNode& node) {
    const SocketPtr socket = node.connect();
    for (const char* text : {"one\n", "two\n"}) {
      node.write(socket, text);
      EXPECT_EQ(node.read(socket), text);
      node.sleep(100ms);
    }
  });
  EXPECT_EQ(nodes.log.packets, (Lines{"SYN port 80", "SYN-ACK", "data one\\n", "data one\\n",
                                      "data two\\n", "data two\\n", "FIN", "FIN", "ACK"}));
}

TEST(Tcp, ConnectIsRefusedAtOnceOrTimesOutAfter127Seconds) {
  TwoNodes nodes;
  nodes.at(1s, [&] { nodes.partition(); });
  nodes.run([](SocketNode&) {},
            [&](SocketNode& node) {
              const SocketPtr socket = net::open_tcp_socket(node.stack);
              nodes.note(SocketNode::error_name(node.connect(socket)));
              node.sleep(2s);
              nodes.note(SocketNode::error_name(node.connect(socket)));
            });
  EXPECT_EQ(nodes.notes, (Lines{"ECONNREFUSED at 0", "ETIMEDOUT at 129"}));
}

TEST(Tcp, AnAddressOfNoNodeHasNoRoute) {
  const net::NetworkStack stack({.hosts = {{"n2", net::kSubnet + 2}}});
  EXPECT_EQ(stack.route({}, {net::kSubnet + 2}), 0);
  EXPECT_EQ(stack.route({}, {net::kSubnet + 3}), -EHOSTUNREACH);
  EXPECT_EQ(stack.route({}, {net::kSubnet + 0x10002}), -ENETUNREACH);
  EXPECT_EQ(stack.route({.local = {net::kLoopbackAddress}}, {net::kSubnet + 2}), -EINVAL);
}

// The client connects, and `fault` strikes after 1 s. Returns what the client reads from 2 s on.
std::string read_after(const std::function<void(TwoNodes&)>& fault, std::string_view request,
                       const net::SocketOptions& options = {}) {
  TwoNodes nodes;
  nodes.at(1s, [&] { fault(nodes); });
  nodes.run(echo, [&](SocketNode& node) {
    const SocketPtr socket = node.connect(options);
    node.sleep(2s);
    node.write(socket, request);
    nodes.note(node.read(socket));
  });
  return nodes.notes.empty() ? "nothing" : nodes.notes.front();
}

TEST(Tcp, ASilentPeerIsNoticedOnlyByATimeoutOrAKeepAlive) {
  const auto partition = [](TwoNodes& nodes) { nodes.partition(); };
  EXPECT_EQ(read_after(partition, ""), "nothing");
  EXPECT_TRUE(read_after(partition, "ping").starts_with("ETIMEDOUT at 92"));
  EXPECT_EQ(read_after(partition, "ping", {.user_timeout_ms = 5000}), "ETIMEDOUT at 7");
  EXPECT_EQ(read_after(partition, "", {.keep_alive = 1}), "ETIMEDOUT at 7875");
  const net::SocketOptions eager{
      .keep_alive = 1, .keep_idle_seconds = 10, .keep_interval_seconds = 2, .keep_probes = 3};
  EXPECT_EQ(read_after(partition, "", eager), "ETIMEDOUT at 16");
  EXPECT_EQ(read_after([](TwoNodes&) {}, "", eager), "nothing");
}

TEST(Tcp, RetransmissionsBackOffAndOutlastAPartition) {
  const auto partition = [](TwoNodes& nodes) {
    nodes.partition();
    nodes.at(10s, [&] { nodes.heal(); });
  };
  EXPECT_EQ(read_after(partition, "ping"), "ping at 14");
}

TEST(Tcp, APowerCutSaysNothingUntilTheRestartedNodeResets) {
  const auto power_cut = [](TwoNodes& nodes) {
    nodes.world.node(kServer).cut_power();
    nodes.at(4s, [&] { nodes.world.node(kServer).restore_power(); });
  };
  EXPECT_EQ(read_after(power_cut, ""), "nothing");
  EXPECT_EQ(read_after(power_cut, "ping"), "ECONNRESET at 5");
}

TEST(Tcp, AKilledProcessClosesItsConnectionsAndItsMachineRefusesNewOnes) {
  TwoNodes nodes;
  nodes.at(1s, [&] { nodes.world.node(kServer).kill(); });
  nodes.run(
      [](SocketNode& node) {
        const std::array sockets{node.accept(), node.accept()};
        node.sleep(1h);
      },
      [&](SocketNode& node) {
        const SocketPtr idle = node.connect();
        const SocketPtr unread = node.connect();
        node.write(unread, "ping");
        nodes.note(node.read(idle));
        nodes.note(node.read(unread));
        nodes.note(SocketNode::error_name(node.connect(net::open_tcp_socket(node.stack))));
      });
  EXPECT_EQ(nodes.notes, (Lines{"EOF at 1", "ECONNRESET at 1", "ECONNREFUSED at 1"}));
}

TEST(Tcp, AReaderLearnsOfAKillWhoseFinWasLost) {
  const auto kill_in_partition = [](TwoNodes& nodes) {
    nodes.partition();
    nodes.world.node(kServer).kill();
    nodes.at(3s, [&] { nodes.world.node(kServer).revive(); });
    nodes.at(4s, [&] { nodes.heal(); });
  };
  EXPECT_EQ(read_after(kill_in_partition, ""), "ECONNRESET at 4");
}

TEST(Tcp, AReaderLearnsOfACloseWhoseFinWasLostBeforeAKill) {
  TwoNodes nodes;
  nodes.at(1s, [&] { nodes.partition(); });
  nodes.at(3s, [&] { nodes.world.node(kServer).kill(); });
  nodes.at(4s, [&] { nodes.world.node(kServer).revive(); });
  nodes.at(5s, [&] { nodes.heal(); });
  nodes.run(
      [](SocketNode& node) {
        const SocketPtr socket = node.accept();
        node.sleep(2s);
      },
      [&](SocketNode& node) { nodes.note(node.read(node.connect())); });
  EXPECT_EQ(nodes.notes, Lines{"ECONNRESET at 5"});
}

TEST(Tcp, AWriterWaitsForASlowReaderHoweverLong) {
  TwoNodes nodes;
  const net::SocketOptions small{.send_buffer = 5000, .receive_buffer = 5000};
  size_t written = 0;
  nodes.run(
      [&](SocketNode& node) {
        const SocketPtr socket = node.accept(small);
        node.sleep(1h);
        EXPECT_EQ(written, 10'000U);
        size_t total = 0;
        for (std::string text; (text = node.read(socket)).starts_with('x');) total += text.size();
        nodes.note(std::to_string(total));
      },
      [&](SocketNode& node) {
        const SocketPtr socket = node.connect(small);
        const std::string bytes(100'000, 'x');
        while (written < bytes.size()) written += node.write(socket, bytes.substr(written));
      });
  EXPECT_EQ(nodes.notes, Lines{"100000 at 3600"});
}

// The seeds vary the order in which the segments arrive.
void expect_answer_before_reset(const std::string& request, const net::SocketOptions& options) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    TwoNodes nodes({}, seed);
    nodes.run(
        [&](SocketNode& node) {
          const SocketPtr socket = node.accept(options);
          node.read(socket, 3);
          socket->send("answer", {});
        },
        [&](SocketNode& node) {
          const SocketPtr socket = node.connect();
          node.write(socket, request);
          for (int i = 0; i < 2; ++i) nodes.note(node.read(socket));
        });
    ASSERT_EQ(nodes.notes, (Lines{"answer at 0", "ECONNRESET at 0"})) << "seed " << seed;
  }
}

TEST(Tcp, AnAnswerArrivesBeforeTheResetForUnreadBytes) {
  expect_answer_before_reset("request", {});
  expect_answer_before_reset(std::string(100'000, 'x'), {});
}

TEST(Tcp, AnAnswerArrivesBeforeTheResetForALingerTimeOfZero) {
  expect_answer_before_reset("GET", {.lingers = 1});
}

TEST(Tcp, ASmallSendBufferDoesNotWaitForDelayedAcknowledgements) {
  for (const int buffer : {4608, 16 << 10, 40 << 10, 50 << 10}) {
    TwoNodes nodes;
    nodes.run(
        [&](SocketNode& node) {
          const SocketPtr socket = node.accept();
          while (node.read(socket).starts_with('x')) continue;
          nodes.note("done");
        },
        [&](SocketNode& node) {
          const SocketPtr socket = node.connect({.send_buffer = buffer});
          for (int i = 0; i < 50; ++i) node.write(socket, std::string(buffer, 'x'));
        });
    EXPECT_EQ(nodes.notes, Lines{"done at 0"}) << buffer;
  }
}

TEST(Tcp, AShortUserTimeoutOutlastsASlowAnswer) {
  TwoNodes nodes;
  nodes.run(
      [](SocketNode& node) {
        const SocketPtr socket = node.accept();
        node.read(socket);
        node.sleep(2s);
        node.write(socket, "answer");
      },
      [&](SocketNode& node) {
        const SocketPtr socket = node.connect({.user_timeout_ms = 100});
        node.write(socket, "request");
        nodes.note(node.read(socket));
      });
  EXPECT_EQ(nodes.notes, Lines{"answer at 2"});
}

// A broken invariant fails a CHECK.
TEST(Tcp, DamagedAndRepeatedSegmentsBreakNoInvariant) {
  uint64_t state = 0;
  const auto random = [&](uint64_t bound) { return scramble(++state) % bound; };
  size_t bytes_read = 0;
  for (int round = 0; round < 1000; ++round) {
    const net::SocketOptions small{.send_buffer = 64, .receive_buffer = 64};
    std::array ends{net::TcpConnection({}, small), net::TcpConnection({.acceptance = 1}, small)};
    std::array<std::vector<net::Packet>, 2> sent;
    for (Duration now{}; now < 10s; now += 50ms) {
      const size_t side = random(2);
      net::TcpConnection& end = ends.at(side);
      std::string bytes;
      end.write(std::string(random(20), 'x'));
      end.read(random(30), false, bytes);
      bytes_read += bytes.size();
      if (random(100) == 0) end.shut_down_writing();
      if (random(300) == 0) end.close();
      std::vector<net::Packet>& segments = sent.at(side);
      end.poll(now, segments);
      if (segments.empty()) continue;
      net::Packet segment =
          segments.rbegin()[static_cast<int>(random(std::min<size_t>(segments.size(), 4)))];
      for (uint64_t* field : {&segment.sequence, &segment.acknowledged, &segment.window_end}) {
        if (random(20) == 0) *field += random(64) - 32;
      }
      if (random(100) == 0) segment.fin = !segment.fin;
      ends.at(1 - side).receive(segment, now);
    }
  }
  EXPECT_GT(bytes_read, 50'000U);
}

TEST(Ipv6, ADualStackSocketTellsTheVersionsOfAnotherNodeApart) {
  for (const net::Ipv6Prefix& prefix : {net::kMappedPrefix, net::kNodePrefix}) {
    TwoNodes nodes;
    std::vector<net::Endpoint> senders;
    nodes.run(
        [&](SocketNode& node) {
          const SocketPtr tcp = net::open_tcp_socket(node.stack, AF_INET6);
          const SocketPtr udp = net::open_udp_socket(node.stack, AF_INET6);
          for (const SocketPtr& socket : {tcp, udp})
            socket->bind({AF_INET6, {0, 80, net::kZeroPrefix}});
          tcp->listen(1);
          SocketPtr accepted;
          net::Message message;
          node.block_on([&] { return tcp->accept(accepted); });
          node.block_on([&] { return udp->receive(9, false, message); });
          senders = {accepted->remote_end().with_port(0),
                     message.envelope.address->endpoint.with_port(0)};
        },
        [&](SocketNode& node) {
          for (const auto open : {net::open_tcp_socket, net::open_udp_socket}) {
            const SocketPtr socket = open(node.stack, AF_INET6);
            node.block_on([&] {
              return socket->connect({AF_INET6, {ip_address_of(kServer), 80, prefix}});
            });
            node.write(socket, "hello");
          }
        });
    EXPECT_EQ(senders, std::vector(2, net::Endpoint{ip_address_of(kClient), 0, prefix}));
    EXPECT_EQ(nodes.log.packets.front(), "SYN port 80");
  }
}

// One end of a connection over which both ends send a seeded text, and then end their stream.
struct StreamEnd {
  std::string sent;
  std::string received;
  std::string ending;
  bool write_failed = false;
  SocketPtr kept_open;

  void exchange(SocketNode& node, const SocketPtr& socket, uint64_t seed) {
    kept_open = socket;
    const auto draw = [seed](uint64_t bound) mutable { return scramble(++seed) % bound; };
    node.env.spawn("writer", [this, &node, socket, random = draw]() mutable {
      for (std::string_view rest = sent; !rest.empty(); node.sleep(random(8) * 1ms)) {
        const int64_t written = node.write(socket, rest.substr(0, 1 + random(1 << random(18))));
        write_failed = written < 0;
        if (write_failed) return;
        rest.remove_prefix(written);
      }
      node.block_on([&] { return socket->shut_down(false, true); });
    });
    auto random = draw;
    while (!(ending = node.read(socket, 1 + random(1 << random(18)))).starts_with('E')) {
      received += ending;
      if (random(16) == 0) node.sleep(random(900) * 1ms);
    }
  }
};

struct Exchange {
  StreamEnd server;
  StreamEnd client;
  NetworkFaultCounts faults;
};

Exchange exchange_under_faults(uint64_t seed, Ratio breaks) {
  uint64_t state = seed << 32;
  const auto random = [&](uint64_t bound) { return scramble(++state) % bound; };
  const auto rate = [&] { return Ratio(random(4), 20); };
  TwoNodes nodes({.loss = rate(),
                  .duplicate = rate(),
                  .reorder = rate(),
                  .tail = rate(),
                  .corrupt = Ratio(random(2), 20),
                  .reset = breaks,
                  .half_open = breaks},
                 seed);
  nodes.splits_segments = random(2) == 0;
  Network& network = nodes.world.network();
  for (int i = 0; i < 6; ++i) {
    const NodeId from = random(2) == 0 ? kServer : kClient;
    const NodeId to = from == kServer ? kClient : kServer;
    const std::array<LinkTrouble, 3> troubles{
        {{.extra_latency = 300ms}, {.bytes_per_second = 20'000}, {.mtu = 40 + random(2000)}}};
    const uint64_t kind = random(5);
    const Duration begin = random(4000) * 1ms;
    nodes.at(begin, [=, &network] {
      kind == 3   ? network.cut(from, to)
      : kind == 4 ? network.clog(from, to)
                  : network.add_trouble(from, to, troubles.at(kind));
    });
    nodes.at(begin + 1ms + random(3000) * 1ms, [=, &network] {
      kind == 3   ? network.mend(from, to)
      : kind == 4 ? network.unclog(from, to)
                  : network.remove_trouble(from, to, troubles.at(kind));
    });
  }
  Exchange result;
  for (StreamEnd* end : {&result.server, &result.client}) {
    end->sent.resize(random(1 << (10 + random(10))));
    for (char& c : end->sent) c = static_cast<char>('a' + random(26));
  }
  const int buffer = 4608 << random(7);
  const net::SocketOptions options{
      .send_buffer = buffer, .receive_buffer = buffer, .syn_retries = 30};
  nodes.run(
      [&](SocketNode& node) { result.server.exchange(node, node.accept(options), seed << 20); },
      [&](SocketNode& node) {
        if (const SocketPtr socket = node.connect(options))
          result.client.exchange(node, socket, seed << 40);
      });
  result.faults = network.faults();
  return result;
}

TEST(Tcp, StreamsArriveIntactUnderAllFaultsOfTheNetwork) {
  std::array<uint64_t, 7> fired{};
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const auto [server, client, faults] = exchange_under_faults(seed, Ratio());
    ASSERT_EQ(server.ending + client.ending, "EOFEOF") << "seed " << seed;
    ASSERT_TRUE(server.received == client.sent && client.received == server.sent)
        << "seed " << seed;
    const std::array counts{faults.lost, faults.duplicated, faults.reordered, faults.cut,
                            faults.held, faults.too_large,  faults.overflowed};
    for (size_t i = 0; i < counts.size(); ++i) fired.at(i) += counts.at(i);
  }
  for (const uint64_t count : fired) EXPECT_GT(count, 20U);
}

TEST(Tcp, ABrokenConnectionDeliversAPrefixAndNeverAFalseEnd) {
  int resets = 0;
  uint64_t half_open = 0;
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    const auto [server, client, faults] = exchange_under_faults(seed, Ratio(1, 200));
    for (const auto& [reader, writer] :
         {std::pair(&server, &client), std::pair(&client, &server)}) {
      ASSERT_TRUE(writer->sent.starts_with(reader->received)) << "seed " << seed;
      resets += reader->ending == "ECONNRESET" ? 1 : 0;
      // As in Linux, a reader sees the end if a write has taken the error.
      if (reader->ending == "EOF" && !reader->write_failed) {
        ASSERT_EQ(reader->received.size(), writer->sent.size()) << "seed " << seed;
      }
    }
    half_open += faults.half_open;
  }
  EXPECT_GT(resets, 20);
  EXPECT_GT(half_open, 20U);
}

TEST(Udp, DatagramsAreLostAndDuplicatedButNeverJoined) {
  TwoNodes nodes({.loss = Ratio(1, 5), .duplicate = Ratio(1, 5)});
  std::map<std::string, int> copies;
  nodes.run(
      [&](SocketNode& node) {
        const SocketPtr socket = net::open_udp_socket(node.stack);
        socket->bind(kService);
        for (;;) ++copies[node.read(socket)];
      },
      [&](SocketNode& node) {
        const SocketPtr socket = net::open_udp_socket(node.stack);
        node.connect(socket);
        for (int i = 100; i < 200; ++i) node.write(socket, std::to_string(i));
      });
  int duplicated = 0;
  for (const auto& [text, count] : copies) {
    EXPECT_EQ(text.size(), 3U);
    duplicated += count - 1;
  }
  EXPECT_GT(duplicated, 0);
  EXPECT_GT(copies.size(), 60U);
  EXPECT_LT(copies.size(), 100U);
}

TEST(Udp, AClosedPortRefusesAConnectedSocket) {
  TwoNodes nodes;
  nodes.run([](SocketNode&) {},
            [&](SocketNode& node) {
              const SocketPtr socket = net::open_udp_socket(node.stack);
              node.connect(socket);
              node.write(socket, "hello");
              nodes.note(node.read(socket));
            });
  EXPECT_EQ(nodes.notes, Lines{"ECONNREFUSED at 0"});
  EXPECT_EQ(nodes.log.packets, (Lines{"UDP hello", "port unreachable 80"}));
}

}  // namespace
}  // namespace seedbed::servers
