// Reading and writing, for the calls of sockets.
#pragma once

#include <cstddef>
#include <vector>

#include "sim/guest/calls/call.h"

namespace seedbed::guest {

// An iovec in the memory of the program.
struct Buffer {
  Address address = 0;
  size_t size = 0;
};
using Buffers = std::vector<Buffer>;

Buffers read_buffers(const Call& call, Address address, size_t count);

// Both use the descriptor in the first argument of `call`. `flags` are those of recv(2) and
// send(2).
Outcome receive(const Call& call, const Buffers& buffers, int flags);
Outcome transmit(const Call& call, const Buffers& buffers, int flags);

}  // namespace seedbed::guest
