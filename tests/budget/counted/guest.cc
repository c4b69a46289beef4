// The program that counted_supervisor runs under the supervisor:
//
//   counted_guest calls|files|threads|processes   one round for each byte of input
//   counted_guest server|client                   the roles of its scenario of real servers
//
// It uses only the C library, so that it compiles and starts quickly.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace {

constexpr uint16_t kPort = 7000;
constexpr ssize_t kMessageSize = 64;
using Message = std::array<char, kMessageSize>;

void require(bool condition) {
  if (!condition) abort();
}

void write_message(int descriptor) {
  const Message message{};
  require(write(descriptor, message.data(), message.size()) == kMessageSize);
}

void read_message(int descriptor) {
  Message message{};
  require(read(descriptor, message.data(), message.size()) == kMessageSize);
}

void use_pipe_and_clock() {
  std::array<int, 2> ends{};
  require(pipe(ends.data()) == 0);
  write_message(ends[1]);
  pollfd readable{.fd = ends[0], .events = POLLIN, .revents = 0};
  require(poll(&readable, 1, -1) == 1);
  read_message(ends[0]);
  for (const int end : ends) close(end);
  require(usleep(100) == 0);
}

void use_file() {
  const int file = open("/tmp/counted_guest", O_CREAT | O_RDWR, 0600);
  write_message(file);
  struct stat status {};
  require(fstat(file, &status) == 0 && lseek(file, 0, SEEK_SET) == 0);
  read_message(file);
  require(close(file) == 0 && unlink("/tmp/counted_guest") == 0);
}

void start_thread() {
  pthread_t thread{};
  const auto body = [](void* argument) { return argument; };
  require(pthread_create(&thread, nullptr, body, nullptr) == 0);
  require(pthread_join(thread, nullptr) == 0);
}

void start_process() {
  const pid_t child = fork();
  if (child == 0) _exit(0);
  require(waitpid(child, nullptr, 0) == child);
}

sockaddr_in address_of(const char* host) {
  return {.sin_family = AF_INET,
          .sin_port = htons(kPort),
          .sin_addr = {inet_addr(host)},
          .sin_zero = {}};
}

// Syncs a record to the disk for each request.
[[noreturn]] void serve() {
  const int log = open("/data/log", O_CREAT | O_WRONLY | O_APPEND, 0600);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address = address_of("0.0.0.0");
  require(bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0);
  require(listen(listener, 1) == 0);
  for (;;) {
    const int connection = accept(listener, nullptr, nullptr);
    read_message(connection);
    write_message(log);
    require(fsync(log) == 0);
    write_message(connection);
    close(connection);
  }
}

// Sends one request in each turn.
void take_turns() {
  const char* path = getenv("SEEDBED_RECORDS");
  require(path != nullptr);
  const int records = open(path, O_WRONLY | O_APPEND);
  const auto record = [&](const char* fields) { dprintf(records, "{\"type\": %s}\n", fields); };
  std::array<char, 100> turn{};
  for (record(R"("turn")"); fgets(turn.data(), turn.size(), stdin) != nullptr;
       record(R"("turn")")) {
    record(R"("invoke", "id": 1, "f": "write")");
    const int connection = socket(AF_INET, SOCK_STREAM, 0);
    const sockaddr_in server = address_of("10.0.0.1");
    require(connect(connection, reinterpret_cast<const sockaddr*>(&server), sizeof(server)) == 0);
    write_message(connection);
    read_message(connection);
    close(connection);
    record(R"("ok", "id": 1)");
  }
}

}  // namespace

int main(int argc, char** argv) {
  require(argc == 2);
  const std::string_view work = argv[1];
  if (work == "server") serve();
  if (work == "client") {
    take_turns();
    return 0;
  }
  void (*const round)() = work == "calls"       ? use_pipe_and_clock
                          : work == "files"     ? use_file
                          : work == "threads"   ? start_thread
                          : work == "processes" ? start_process
                                                : abort;
  for (char byte = 0; read(0, &byte, 1) == 1;) {
    round();
    require(write(1, &byte, 1) == 1);
  }
}
