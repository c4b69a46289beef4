// The sockets of one node. tests/programs/servers has those between nodes.
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "sim/os/supervisor/net/stack.h"
#include "tests/places/places.h"
#include "tests/programs/guest/bench.h"

namespace seedbed::guest {
namespace {

class Sockets : public Supervised {
 protected:
  std::unique_ptr<Guest> start(const std::string& command) {
    return std::make_unique<Guest>(
        GuestOptions{
            .command = {command, shell.path("")}, .name = "n2", .files = files, .network = stack},
        port);
  }

  // Runs `guest` until it ends or waits for input, and returns what it has printed.
  std::string run(Guest& guest) {
    std::string ending;
    try {
      for (;;) {
        std::optional<Duration> next = guest.run(port);
        EXPECT_EQ(stack->poll(port.now).size(), 0U) << "a packet has left the node";
        if (stack->take_news()) continue;
        if (const auto due = stack->next_deadline()) next = std::min(*due, next.value_or(*due));
        if (!next) break;
        port.now = *next;
      }
    } catch (const ChildFailure& failure) {
      ending = failure.what();
    }
    return std::string(guest.unread_output()) + guest.take_errors() +
           (ending == "exited with status 0" ? "" : ending);
  }

  void expect_as_on_host(const std::string& program) {
    const Ran built = shell.run("cc -D_GNU_SOURCE -o program '" + repository() +
                                "/tests/programs/guest/programs/sockets/" + program + ".c'");
    ASSERT_EQ(built.code, 0) << built.err;
    const std::string supervised = run(*start("./program"));
    const Ran native = shell.run("./program </dev/null | cat");
    EXPECT_GT(native.out.size(), 500U);
    EXPECT_EQ(supervised, native.out + native.err);
    EXPECT_EQ(port.reports, std::vector<std::string>());
  }

  std::string run_script(const std::string& script) {
    return run(*start(python_command("from socket import *\n" + script)));
  }

  void expect_script_as_on_host(const std::string& script) {
    const std::string native = python_on_host("from socket import *\n" + script);
    EXPECT_FALSE(contains(native, "Traceback")) << native;
    EXPECT_EQ(run_script(script), native);
    EXPECT_EQ(port.reports, std::vector<std::string>());
  }

  SeededPort port{1};
  std::shared_ptr<net::NetworkStack> stack = std::make_shared<net::NetworkStack>(net::StackOptions{
      .address = net::kSubnet + 2,
      .hosts = {{"n1", net::kSubnet + 1}, {"n2", net::kSubnet + 2}, {"c300", net::kSubnet + 300}}});
};

TEST_F(Sockets, ConnectAndAcceptAsOnTheHost) { expect_as_on_host("connect"); }
TEST_F(Sockets, CarryStreamsAsOnTheHost) { expect_as_on_host("streams"); }
TEST_F(Sockets, EndAndResetAsOnTheHost) { expect_as_on_host("endings"); }
TEST_F(Sockets, HaveOptionsAndTimeoutsAsOnTheHost) { expect_as_on_host("options"); }
TEST_F(Sockets, CarryDatagramsAsOnTheHost) { expect_as_on_host("udp"); }
TEST_F(Sockets, OfTheUnixFamilyWorkAsOnTheHost) { expect_as_on_host("unix"); }

TEST_F(Sockets, AResetDuringASendIsLeftForTheNextCall) {
  EXPECT_EQ(run_script(R"(listener = create_server(('127.0.0.1', 0))
client = create_connection(listener.getsockname())
threading.Timer(1, listener.accept()[0].close).start()
print(0 < client.send(bytes(1 << 20)) < 1 << 20, fails(client.recv, 9)))"),
            "True ECONNRESET\n");
}

TEST_F(Sockets, LoseNothingAtTheLimitOfDescriptors) {
  expect_script_as_on_host(R"(import resource
listener = create_server(('127.0.0.1', 0))
client = create_connection(listener.getsockname())
client.send(b'kept')
a, b = socketpair()
send_fds(a, [b'x'], [0, 1])
resource.setrlimit(resource.RLIMIT_NOFILE, (20, 20))
while not fails(os.dup, 0): pass
print(fails(listener.accept))
os.close(19)
print(fails(socketpair), listener.accept()[0].recv(9), recv_fds(b, 9, 2)))");
}

TEST_F(Sockets, PassFilesAndCredentialsAsOnTheHost) {
  expect_script_as_on_host(R"(import struct
a, b = socketpair()
file = os.open('script.py', os.O_RDONLY)
for room in 3, 2, 1, 0:
  send_fds(a, [b'x'], [file] * 3)
  _, files, flags, _ = recv_fds(b, 9, room)
  print([os.read(f, 2) for f in files], flags, os.lseek(file, 0, os.SEEK_CUR))
print(fails(send_fds, a, [b'x'], [file] * 254), fails(send_fds, a, [b'x'], [999]))
own = struct.pack('iII', os.getpid(), os.getuid(), os.getgid())
print(a.getsockopt(SOL_SOCKET, SO_PEERCRED, 12) == own)
print(socket(AF_UNIX).getsockopt(SOL_SOCKET, SO_PEERCRED, 12))
b.setsockopt(SOL_SOCKET, SO_PASSCRED, 1)
for room in 0, 20, 32, 99:
  send_fds(a, [b'x'], [file])
  _, control, flags, _ = b.recvmsg(9, room)
  print([(kind, len(data), data == own) for _, kind, data in control], flags)
a.sendmsg([b'parent'], [(SOL_SOCKET, SCM_CREDENTIALS, own)])
if os.fork() == 0: os._exit(a.send(b'child'))
os.wait()
for _ in range(2):
  text, control, _, _ = b.recvmsg(99, 99)
  print(text, control[0][2] == own))");
}

TEST_F(Sockets, SpeakIpv6AsOnTheHost) {
  if (!python_on_host("from socket import *\nsocket(AF_INET6).bind(('::1', 0))").empty())
    GTEST_SKIP() << "the host has no IPv6";
  expect_script_as_on_host(R"(def new(kind, only=0):
  s = socket(AF_INET6, kind)
  s.setsockopt(IPPROTO_IPV6, IPV6_V6ONLY, only)
  return s
for host in '::1', '::ffff:127.0.0.1':
  server, client = new(SOCK_STREAM), new(SOCK_STREAM)
  print(server.getsockname(), fails(new(SOCK_STREAM, 1).bind, (host, 0)))
  server.bind((host, 0)), server.listen(), client.connect(server.getsockname())
  print(server.accept()[1][0], client.getsockname()[0], client.getpeername()[0])
  print(fails(server.setsockopt, IPPROTO_IPV6, IPV6_V6ONLY, 1))
  print(fails(new(SOCK_STREAM, 1).connect, server.getsockname()))
  server, client = new(SOCK_DGRAM), new(SOCK_DGRAM)
  server.setsockopt(IPPROTO_IPV6, IPV6_RECVPKTINFO, 1), server.setsockopt(IPPROTO_IP, 8, 1)
  server.bind((host, 0)), client.connect(server.getsockname()), client.send(b'ping')
  text, control, _, sender = server.recvmsg(9, 99)
  server.sendmsg([b'pong'], control[-1:], 0, sender)
  print(text, control, sender[0], client.recv(9)))");
}

TEST_F(Sockets, TheIpv6WildcardCoversIpv4UnlessItIsToldNotTo) {
  EXPECT_EQ(run_script(R"(both = create_server(('::', 80), family=AF_INET6, dualstack_ipv6=True)
only = create_server(('::', 81), family=AF_INET6)
for host in 'localhost', 'n2', '::1', 'fd00::a00:2':
  create_connection((host, 80))
  print(both.accept()[1][0], fails(create_connection, (host, 81)))
print(fails(create_server, ('', 80)), fails(create_server, ('', 81)))
free = socket()
print(fails(free.bind, ('n1', 82)), free.setsockopt(IPPROTO_IP, 15, 1), free.bind(('n1', 82))))"),
            "::ffff:127.0.0.1 ECONNREFUSED\n::ffff:10.0.0.2 ECONNREFUSED\n::1 None\n"
            "fd00::a00:2 None\nEADDRINUSE None\nEADDRNOTAVAIL None None\n");
}

TEST_F(Sockets, TheNameServerAnswersBesideAProgramOnPort53) {
  EXPECT_EQ(run_script(R"(own = socket(AF_INET, SOCK_DGRAM)
own.bind(('', 53))
print([e[4][0] for name in ('n1.', 'ip6-n1') for e in getaddrinfo(name, 80, type=SOCK_STREAM)])
print(getaddrinfo('localhost', 80, AF_INET6)[0][4][0], gethostbyaddr('fd00::a00:12c')[0])
print(fails(own.recv, 9, MSG_DONTWAIT)))"),
            "['10.0.0.1', 'fd00::a00:1']\n::1 c300\nEAGAIN\n");
  EXPECT_EQ(port.reports, std::vector<std::string>());
}

TEST_F(Sockets, WhatIsNotModelledIsReported) {
  EXPECT_EQ(run_script(R"(import fcntl, struct
a, b = socketpair()
link = socket(AF_NETLINK, SOCK_RAW)
link.send(struct.pack('IHHIII', 20, 34, 0x301, 0, 0, 0))
print(fails(a.send, b'x', MSG_FASTOPEN), fails(a.sendmsg, [b'x'], [(SOL_SOCKET, 99, b'')]),
      fails(fcntl.ioctl, a, 0x8906), fails(link.setsockopt, 270, 1, 1),
      fails(socket().setsockopt, 282, 1, 1)))"),
            "ENOTSUP EINVAL ENOTTY ENOPROTOOPT ENOPROTOOPT\n");
  const std::string all = ::testing::PrintToString(port.reports);
  for (const char* part :
       {"request 34", "flags 0x20000000", "type 99", "0x8906", "level 270", "level 282"})
    EXPECT_TRUE(contains(all, part));
}

TEST_F(Sockets, AreListedBySs) {
  if (shell.run("ss -V").code != 0) GTEST_SKIP() << "ss is not installed";
  EXPECT_EQ(run_script(R"(four = create_server(('', 80), backlog=5)
six = create_server(('::1', 81), family=AF_INET6, backlog=6)
client = create_connection(('n2', 80), source_address=('', 99))
udp = socket(AF_INET, SOCK_DGRAM)
udp.bind(('n2', 82))
for options in '-lt', '-t', '-lu', '-lt sport = :81', '-at not dport lt :80', '-at src 10.0.0.0/9':
  print(*os.popen('ss -Hn ' + options).read().split()))"),
            "LISTEN 1 5 0.0.0.0:80 0.0.0.0:* LISTEN 0 6 [::1]:81 [::]:*\n"
            "ESTAB 0 0 10.0.0.2:99 10.0.0.2:80\nUNCONN 0 0 10.0.0.2:82 0.0.0.0:*\n"
            "LISTEN 0 6 [::1]:81 [::]:*\nESTAB 0 0 10.0.0.2:99 10.0.0.2:80\n"
            "ESTAB 0 0 10.0.0.2:99 10.0.0.2:80\n");
  EXPECT_FALSE(contains(::testing::PrintToString(port.reports), "netlink"));
}

TEST_F(Sockets, TheCLibraryFindsNodesAndInterfacesAndNothingElse) {
  compile("names", R"(#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <cstdio>
#include <initializer_list>
const char* text(const sockaddr* a) { return inet_ntoa(((const sockaddr_in*)a)->sin_addr); }
int main() {
  for (const char* name : {"localhost", "n1", "c300", "unknown.invalid"}) {
    addrinfo* found = nullptr;
    const int error = getaddrinfo(name, "80", nullptr, &found);
    std::printf("%s\n", error != 0 ? gai_strerror(error) : text(found->ai_addr));
  }
  ifaddrs* list = nullptr;
  for (getifaddrs(&list); list != nullptr; list = list->ifa_next) {
    if (list->ifa_addr == nullptr || list->ifa_addr->sa_family != AF_INET) continue;
    std::printf("%u %s %s", if_nametoindex(list->ifa_name), list->ifa_name, text(list->ifa_addr));
    std::printf(" %s\n", text(list->ifa_netmask));
  }
})");
  EXPECT_EQ(run(*start("./names")),
            "127.0.0.1\n10.0.0.1\n10.0.1.44\nName or service not known\n"
            "1 lo 127.0.0.1 255.0.0.0\n2 eth0 10.0.0.2 255.255.0.0\n");
  EXPECT_LT(port.now, std::chrono::milliseconds(10));
  EXPECT_EQ(port.reports, std::vector<std::string>());
}

TEST_F(Sockets, GoFindsNodesAndInterfacesAndServesItself) {
  if (shell.run("go version").code != 0) GTEST_SKIP() << "go is not installed";
  const Ran built = shell.run("CGO_ENABLED=0 go build -o names '" + repository() +
                              "/tests/programs/guest/programs/sockets/go/names.go'");
  ASSERT_EQ(built.code, 0) << built.err;
  EXPECT_EQ(run(*start("./names")),
            "[10.0.0.1] true\n[] false\n[127.0.0.1/8 10.0.0.2/16 ::1/128 fd00::a00:2/64] <nil>\n"
            "hello from 10.0.0.2:80\n[n1.] <nil>\n");
  EXPECT_LT(port.now, std::chrono::milliseconds(100));
}

// The descriptors of the processes that this thread traces that the kernel knows as sockets.
int real_sockets_of_programs() {
  int sockets = 0;
  int descriptors = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::ifstream status(entry.path() / "status");
    std::string line;
    while (std::getline(status, line) && !line.starts_with("TracerPid:")) continue;
    if (line != "TracerPid:\t" + std::to_string(gettid())) continue;
    for (const auto& open : std::filesystem::directory_iterator(entry.path() / "fd")) {
      ++descriptors;
      sockets += std::filesystem::read_symlink(open).string().starts_with("socket:") ? 1 : 0;
    }
  }
  EXPECT_GE(descriptors, 3) << "the program was not found";
  return sockets;
}

// Listens at `address`, and updates it with the port that the kernel has chosen.
template <class SocketAddress>
int listen_on_host(int family, SocketAddress& address) {
  const int listener = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  socklen_t size = sizeof(address);
  EXPECT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  EXPECT_EQ(listen(listener, 1), 0);
  getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
  return listener;
}

TEST_F(Sockets, NoFamilyOpensARealSocketOrReachesTheTestsOwnListeners) {
  sockaddr_in tcp{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  sockaddr_un local{.sun_family = AF_UNIX};
  shell.path("listener").copy(local.sun_path, sizeof(local.sun_path) - 1);
  std::array listeners{pollfd{listen_on_host(AF_INET, tcp), POLLIN},
                       pollfd{listen_on_host(AF_UNIX, local), POLLIN}};
  const auto guest = start(python_command(R"(import socket
kinds = [(family, kind) for family in range(64) for kind in range(1, 11)]
print(sorted({family for family, kind in kinds if libc.socket(family, kind, 0) >= 0}))
pair = socket.socketpair()
print(fails(socket.socket(socket.AF_UNIX).connect, 'listener'))
print(fails(socket.socket().connect, ('127.0.0.1', )" +
                                          std::to_string(ntohs(tcp.sin_port)) + R"()))
input())"));
  EXPECT_EQ(run(*guest), "[1, 2, 10, 16]\nENOENT\nECONNREFUSED\n");
  EXPECT_EQ(real_sockets_of_programs(), 0);
  EXPECT_EQ(poll(listeners.data(), listeners.size(), 0), 0);
  for (const pollfd& listener : listeners) close(listener.fd);
}

}  // namespace
}  // namespace seedbed::guest
