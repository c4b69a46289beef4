// One end of a connection that carries whole messages. It does not own its descriptor.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace seedbed {

struct MessageSocket {
  // Blocks while the peer's buffer is full. A message to a peer that has gone is lost.
  void send(std::string_view message) const;
  // Blocks. Nothing if the peer has gone.
  std::optional<std::string> receive() const;

  int descriptor = -1;
};

}  // namespace seedbed
