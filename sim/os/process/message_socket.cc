#include "sim/os/process/message_socket.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

namespace seedbed {
namespace {

void send_exactly(int socket, const void* bytes, size_t size) {
  for (size_t done = 0; done < size;) {
    const ssize_t count =
        ::send(socket, static_cast<const char*>(bytes) + done, size - done, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return;
    done += static_cast<size_t>(count);
  }
}

bool receive_exactly(int socket, void* bytes, size_t size) {
  for (size_t done = 0; done < size;) {
    const ssize_t count = read(socket, static_cast<char*>(bytes) + done, size - done);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    done += static_cast<size_t>(count);
  }
  return true;
}

}  // namespace

void MessageSocket::send(std::string_view message) const {
  const size_t size = message.size();
  send_exactly(descriptor, &size, sizeof size);
  send_exactly(descriptor, message.data(), size);
}

std::optional<std::string> MessageSocket::receive() const {
  size_t size = 0;
  if (!receive_exactly(descriptor, &size, sizeof size)) return std::nullopt;
  std::string message(size, '\0');
  if (!receive_exactly(descriptor, message.data(), size)) return std::nullopt;
  return message;
}

}  // namespace seedbed
