#include "sim/programs/network/messages.h"

#include <utility>

namespace seedbed::programs {
namespace {

using connection::Segment;
using PacketKind = guest::net::Packet::Kind;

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
  segment.set_from_port(packet.from.port);
  segment.set_to_port(packet.to.port);
  segment.set_connection(packet.connection);
  segment.set_from_opener(packet.from_opener);
  segment.set_acceptor(packet.acceptance);
  segment.set_sequence(packet.sequence);
  segment.set_received(packet.acknowledged);
  segment.set_permitted(packet.window_end);
  segment.set_fin(packet.fin);
  segment.set_payload(std::move(packet.bytes));
  return segment;
}

Datagram datagram_of(guest::net::Packet packet) {
  Datagram datagram;
  datagram.set_from_port(packet.from.port);
  datagram.set_to_port(packet.to.port);
  datagram.set_port_unreachable(packet.kind == PacketKind::kPortUnreachable);
  datagram.set_payload(std::move(packet.bytes));
  return datagram;
}

guest::net::Packet packet_of(const Segment& segment) {
  return {.kind = packet_kind_of(segment),
          .from = {.port = static_cast<uint16_t>(segment.from_port())},
          .to = {.port = static_cast<uint16_t>(segment.to_port())},
          .bytes = segment.payload(),
          .connection = segment.connection(),
          .from_opener = segment.from_opener(),
          .acceptance = segment.acceptor(),
          .sequence = segment.sequence(),
          .acknowledged = segment.received(),
          .window_end = segment.permitted(),
          .fin = segment.fin()};
}

guest::net::Packet packet_of(const Datagram& datagram) {
  return {
      .kind = datagram.port_unreachable() ? PacketKind::kPortUnreachable : PacketKind::kDatagram,
      .from = {.port = static_cast<uint16_t>(datagram.from_port())},
      .to = {.port = static_cast<uint16_t>(datagram.to_port())},
      .bytes = datagram.payload()};
}

}  // namespace seedbed::programs
