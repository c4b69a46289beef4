// HttpErrors: the fault http_error, on the node that sends a request. It takes over the connection,
// answers with an error and closes it, as a gateway would. The server sees a reset.
//
// Only requests of HTTP/1 in plain text can be recognised.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/fault/program_faults.h"
#include "sim/os/supervisor/net/packet.h"

namespace seedbed::programs {

class HttpErrors {
 public:
  // What happens in place of a packet.
  struct Interception {
    std::optional<guest::net::Packet> to_caller = {};
    std::optional<guest::net::Packet> reset_of_server = {};
    std::string note = {};             // for the node's log; set together with the reset
    int status_in_place_of_reply = 0;  // 0 unless the server has replied
  };

  HttpErrors(NodeId self, std::shared_ptr<ProgramFaults> faults)
      : self_(self), faults_(std::move(faults)) {}

  // Both return nothing if the packet is to go its way.
  std::optional<Interception> on_send(const guest::net::Packet& packet, NodeId server);
  std::optional<Interception> on_receive(const guest::net::Packet& packet);

 private:
  struct Error {
    int status = 0;
    std::string request;        // its method and path
    uint64_t reply_offset = 0;  // in the server's stream
  };

  // `reply` goes from the server to the caller, and gets the error as its bytes.
  Interception answer(guest::net::Packet reply, const Error& error, std::string_view when);

  NodeId self_;
  std::shared_ptr<ProgramFaults> faults_;
  // All by connection.
  std::map<uint64_t, uint64_t> requests_end_;  // no request before this offset is new
  std::map<uint64_t, Error> awaited_;          // errors that will replace the server's reply
  std::map<uint64_t, uint64_t> taken_over_;    // the offset behind the error and its FIN
};

}  // namespace seedbed::programs
