// The wording of TCP segments and UDP datagrams in reports.
#pragma once

#include <string>
#include <string_view>

#include "sim/core/event.h"

namespace seedbed::programs {

// For ProtocolSpec::message_name: "SYN", "data", "ACK", "FIN", "RST", "UDP" and others. Empty if
// the event carries no packet.
std::string name_of_packet(const TraceEvent& event);
// For ProtocolSpec::content: the bytes of the packet, or the port that it asks for.
std::string content_of_packet(const TraceEvent& event);

// `bytes` on one line. Text is shown with escapes, and the words of a Redis command or answer
// without their framing. Of other bytes, their number and the words among them are shown.
std::string readable(std::string_view bytes);

}  // namespace seedbed::programs
