#include "sim/programs/network/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "sim/programs/network/messages.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxShownBytes = 200;
constexpr size_t kMinWordBytes = 4;

bool is_printable(char c) { return c >= ' ' && c <= '~'; }

// The length of the UTF-8 character at the start of `bytes`; 0 if that is none, or a control.
size_t text_character_size(std::string_view bytes) {
  const auto first = static_cast<unsigned char>(bytes.front());
  if (first < 0x80)
    return is_printable(bytes.front()) || first == '\r' || first == '\n' || first == '\t';
  const size_t size = first < 0xc2 || first > 0xf4 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (size == 0 || size > bytes.size()) return 0;
  const bool is_control = first == 0xc2 && static_cast<unsigned char>(bytes[1]) < 0xa0;
  const bool continues = std::all_of(bytes.begin() + 1, bytes.begin() + size,
                                     [](char c) { return (c & 0xc0) == 0x80; });
  return continues && !is_control ? size : 0;
}

// Nothing unless `bytes` begin with text.
std::optional<std::string> escaped_text(std::string_view bytes) {
  std::string text;
  for (std::string_view rest = bytes; !rest.empty();) {
    if (text.size() >= kMaxShownBytes) return fmt::format("{}... ({} bytes)", text, bytes.size());
    const size_t size = text_character_size(rest);
    if (size == 0) return std::nullopt;
    const char c = rest.front();
    text += c == '\r' ? "\\r" : c == '\n' ? "\\n" : c == '\t' ? "\\t" : rest.substr(0, size);
    rest.remove_prefix(size);
  }
  return text;
}

// The values of whole RESP frames, separated by blanks; nothing if `bytes` are something else.
std::optional<std::string> without_resp_framing(std::string_view bytes) {
  std::string words;
  while (!bytes.empty()) {
    const size_t end = bytes.find("\r\n");
    if (end == std::string_view::npos || end == 0) return std::nullopt;
    const char type = bytes.front();
    std::string_view word = bytes.substr(0, end);
    bytes.remove_prefix(end + 2);
    if (type == '*' || type == '$') {
      int64_t size = 0;
      if (std::from_chars(word.data() + 1, word.data() + end, size).ptr != word.data() + end)
        return std::nullopt;
      if (type == '*' && size > 0) continue;
      word = size < 0 ? "nil" : type == '*' ? "[]" : bytes.substr(0, size);
      if (type == '$' && size >= 0) {
        if (!bytes.substr(word.size()).starts_with("\r\n")) return std::nullopt;
        bytes.remove_prefix(word.size() + 2);
      }
    } else if (type != '+' && type != '-' && type != ':') {
      return std::nullopt;
    }
    words.append(words.empty() ? "" : " ").append(word.empty() ? "\"\"" : word);
  }
  return words;
}

std::string binary_summary(std::string_view bytes) {
  std::string text = fmt::format("{} byte{}", bytes.size(), bytes.size() == 1 ? "" : "s");
  const char* separator = ": ";
  while (!bytes.empty() && text.size() < kMaxShownBytes) {
    const size_t size = std::find_if_not(bytes.begin(), bytes.end(), is_printable) - bytes.begin();
    if (size >= kMinWordBytes)
      text.append(std::exchange(separator, " "))
          .append(bytes.substr(0, std::min(size, kMaxShownBytes)));
    bytes.remove_prefix(std::min(size + 1, bytes.size()));
  }
  return text;
}

}  // namespace

std::string readable(std::string_view bytes) {
  const std::optional<std::string> words = without_resp_framing(bytes);
  const std::optional<std::string> text = escaped_text(words ? *words : bytes);
  return text ? *text : binary_summary(bytes);
}

std::string name_of_packet(const TraceEvent& event) {
  if (const auto* datagram = dynamic_cast<const Datagram*>(event.payload))
    return datagram->port_unreachable() ? "port unreachable" : "UDP";
  const auto* segment = dynamic_cast<const connection::Segment*>(event.payload);
  if (segment == nullptr) return "";
  switch (segment->kind()) {
    case connection::Segment::OPEN: return "SYN";
    case connection::Segment::ACCEPT: return "SYN-ACK";
    case connection::Segment::PROBE: return "probe";
    case connection::Segment::RESET: return "RST";
    case connection::Segment::STATUS: return "ACK";
    default: return !segment->fin() ? "data" : segment->payload().empty() ? "FIN" : "data+FIN";
  }
}

std::string content_of_packet(const TraceEvent& event) {
  if (const auto* datagram = dynamic_cast<const Datagram*>(event.payload)) {
    return datagram->port_unreachable() ? std::to_string(packet_of(*datagram).from.port)
                                        : readable(datagram->payload());
  }
  const auto* segment = dynamic_cast<const connection::Segment*>(event.payload);
  if (segment == nullptr) return "";
  return segment->kind() == connection::Segment::OPEN
             ? fmt::format("port {}", packet_of(*segment).to.port)
             : readable(segment->payload());
}

}  // namespace seedbed::programs
