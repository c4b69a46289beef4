// Converts between the packets of a network stack and the messages of the simulated network. A
// message has no addresses: those follow from its sender and receiver.
#pragma once

#include "sim/os/supervisor/net/packet.h"
#include "sim/programs/network/datagram.pb.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {

using servers::Datagram;

connection::Segment segment_of(guest::net::Packet packet);
Datagram datagram_of(guest::net::Packet packet);
guest::net::Packet packet_of(const connection::Segment& segment);
guest::net::Packet packet_of(const Datagram& datagram);

}  // namespace seedbed::programs
