// Reads the two streams of a TCP connection as the requests and replies of HTTP/1 (RFC 9112).
#pragma once

#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

struct HttpStreams {
  std::string_view from_client;
  std::string_view from_server;
};

// The complete requests, up to the first byte that is no HTTP/1. Each has its method, host, target,
// headers and body, and in `recorded` its final reply, as far as that has arrived. It has no
// `recorded` unless the head of that reply is complete. `offsets` gets the place in `from_client`
// at which each request begins.
std::vector<Request> requests_in(const HttpStreams& streams,
                                 std::vector<size_t>* offsets = nullptr);

}  // namespace seedbed::examples
