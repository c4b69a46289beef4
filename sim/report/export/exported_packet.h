// ExportedPacket: a TCP segment or a UDP datagram that a real server or its client has sent.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/core/event.h"

namespace seedbed {

struct ExportedPacket {
  enum class Kind : uint8_t { kSyn, kSynAck, kData, kProbe, kReset, kDatagram, kPortUnreachable };

  Kind kind = Kind::kData;
  bool is_ipv6 = false;
  uint16_t from_port = 0;
  uint16_t to_port = 0;
  uint8_t hop_limit = 64;
  uint8_t traffic_class = 0;
  std::string bytes;

  // The rest is for TCP, and means what it does in sim/os/supervisor/net/packet.h.
  uint64_t connection = 0;
  bool from_opener = false;
  uint32_t acceptance = 0;
  uint64_t sequence = 0;
  uint64_t acknowledged = 0;
  uint64_t window_end = 0;
  bool fin = false;
};

// Null unless the event is the `send` of such a packet.
std::shared_ptr<const ExportedPacket> exported_packet(const TraceEvent& event);

}  // namespace seedbed
