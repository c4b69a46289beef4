#include "sim/programs/network/messages.h"

#include <utility>

namespace seedbed::programs {
namespace {

using connection::Segment;
using PacketKind = guest::net::Packet::Kind;

// A message has no addresses, because its nodes imply them. This bit in both ports marks IPv6.
constexpr uint32_t kIpv6PortBit = 1 << 16;

uint32_t port_field_of(const guest::net::Endpoint& end) {
  return end.port | (end.is_ipv6() ? kIpv6PortBit : 0);
}

template <class Wire>
guest::net::Endpoint endpoint_in(const Wire& message, uint32_t port_field) {
  const bool is_ipv6 = (message.from_port() & message.to_port() & kIpv6PortBit) != 0;
  return {.port = static_cast<uint16_t>(port_field),
          .prefix = is_ipv6 ? guest::net::kNodePrefix : guest::net::kMappedPrefix};
}

Segment::Kind segment_kind_of(const guest::net::Packet& packet) {
  switch (packet.kind) {
    case PacketKind::kSyn: return Segment::OPEN;
    case PacketKind::kSynAck: return Segment::ACCEPT;
    case PacketKind::kProbe: return Segment::PROBE;
    case PacketKind::kReset: return Segment::RESET;
    default: return packet.bytes.empty() && !packet.fin ? Segment::STATUS : Segment::DATA;
  }
}

PacketKind packet_kind_of(const Segment& segment) {
  switch (segment.kind()) {
    case Segment::OPEN: return PacketKind::kSyn;
    case Segment::ACCEPT: return PacketKind::kSynAck;
    case Segment::PROBE: return PacketKind::kProbe;
    case Segment::RESET: return PacketKind::kReset;
    default: return PacketKind::kData;
  }
}

}  // namespace

Segment segment_of(guest::net::Packet packet) {
  Segment segment;
  segment.set_kind(segment_kind_of(packet));
  segment.set_from_port(port_field_of(packet.from));
  segment.set_to_port(port_field_of(packet.to));
  segment.set_connection(packet.connection);
  segment.set_from_opener(packet.from_opener);
  segment.set_acceptor(packet.acceptance);
  segment.set_sequence(packet.sequence);
  segment.set_received(packet.acknowledged);
  segment.set_permitted(packet.window_end);
  segment.set_fin(packet.fin);
  segment.set_type(packet.urgent_end);
  segment.set_payload(std::move(packet.bytes));
  return segment;
}

Datagram datagram_of(guest::net::Packet packet) {
  Datagram datagram;
  datagram.set_from_port(port_field_of(packet.from));
  datagram.set_to_port(port_field_of(packet.to));
  datagram.set_port_unreachable(packet.kind == PacketKind::kPortUnreachable);
  datagram.set_payload(std::move(packet.bytes));
  if (packet.hop_limit != guest::net::kDefaultHopLimit) datagram.set_hop_limit(packet.hop_limit);
  datagram.set_traffic_class(packet.traffic_class);
  return datagram;
}

guest::net::Packet packet_of(const Segment& segment) {
  return {.kind = packet_kind_of(segment),
          .from = endpoint_in(segment, segment.from_port()),
          .to = endpoint_in(segment, segment.to_port()),
          .bytes = segment.payload(),
          .connection = segment.connection(),
          .from_opener = segment.from_opener(),
          .acceptance = segment.acceptor(),
          .sequence = segment.sequence(),
          .acknowledged = segment.received(),
          .window_end = segment.permitted(),
          .fin = segment.fin(),
          .urgent_end = segment.type()};
}

guest::net::Packet packet_of(const Datagram& datagram) {
  return {
      .kind = datagram.port_unreachable() ? PacketKind::kPortUnreachable : PacketKind::kDatagram,
      .from = endpoint_in(datagram, datagram.from_port()),
      .to = endpoint_in(datagram, datagram.to_port()),
      .bytes = datagram.payload(),
      .hop_limit = datagram.has_hop_limit() ? static_cast<uint8_t>(datagram.hop_limit())
                                            : guest::net::kDefaultHopLimit,
      .traffic_class = static_cast<uint8_t>(datagram.traffic_class())};
}

}  // namespace seedbed::programs
