#include "sim/programs/network/http_errors.h"

#include <fmt/format.h>

#include <array>
#include <string_view>

#include "sim/programs/records/values.h"

namespace seedbed::programs {
namespace {

using guest::net::Packet;

struct HttpErrorKind {
  int status = 0;
  bool is_after_effect = false;
};
// A server that says 429 has not acted on the request. The other two promise nothing.
constexpr std::array<HttpErrorKind, 5> kHttpErrorKinds{
    {{429, false}, {500, false}, {503, false}, {500, true}, {503, true}}};

// "POST /charge" if `bytes` begin with a request line; otherwise empty.
std::string_view request_in(std::string_view bytes) {
  constexpr size_t kMaxMethodBytes = 16;
  const size_t method_end =
      bytes.substr(0, kMaxMethodBytes).find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
  if (method_end == 0 || method_end == std::string_view::npos || bytes[method_end] != ' ')
    return "";
  const std::string_view line = bytes.substr(0, bytes.find("\r\n"));
  const bool is_http = line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0");
  return is_http ? line.substr(0, line.rfind(' ')) : "";
}

std::string bytes_of_error(int status) {
  const char* const reason = status == 429   ? "Too Many Requests"
                             : status == 500 ? "Internal Server Error"
                                             : "Service Unavailable";
  return fmt::format("HTTP/1.1 {} {}\r\n{}Content-Length: 0\r\nConnection: close\r\n\r\n", status,
                     reason, status == 500 ? "" : "Retry-After: 1\r\n");
}

// From the server: acknowledges all of the caller's `packet`.
Packet acknowledgement_of(const Packet& packet, uint64_t own_offset) {
  constexpr uint64_t kWindowBytes = 1 << 20;
  const uint64_t end = packet.sequence + packet.bytes.size() + (packet.fin ? 1 : 0);
  return {.from = packet.to,
          .to = packet.from,
          .connection = packet.connection,
          .acceptance = packet.acceptance,
          .sequence = own_offset,
          .acknowledged = end,
          .window_end = end + kWindowBytes};
}

}  // namespace

std::optional<HttpErrors::Interception> HttpErrors::on_send(const Packet& packet, NodeId server) {
  constexpr size_t kMaxRequestBytes = 100;
  if (!packet.from_opener) return std::nullopt;
  if (const auto taken = taken_over_.find(packet.connection); taken != taken_over_.end()) {
    const bool needs_answer =
        !packet.bytes.empty() || packet.fin || packet.kind == Packet::Kind::kProbe;
    if (!needs_answer) return Interception();
    return Interception{.to_caller = acknowledgement_of(packet, taken->second)};
  }
  const std::string_view request =
      packet.kind == Packet::Kind::kData ? request_in(packet.bytes) : "";
  // The first copy of a retransmitted request may have arrived.
  if (request.empty() || packet.sequence < requests_end_[packet.connection]) return std::nullopt;
  requests_end_[packet.connection] = packet.sequence + packet.bytes.size();
  for (auto& [id, errors] : faults_->http_errors) {
    if (!errors.strikes(self_, server)) continue;
    const HttpErrorKind& kind =
        kHttpErrorKinds[below(scramble(errors.bits), kHttpErrorKinds.size())];
    const Error error{kind.status, one_line(request, kMaxRequestBytes), packet.acknowledged};
    if (!kind.is_after_effect)
      return answer(acknowledgement_of(packet, error.reply_offset), error, "before");
    awaited_[packet.connection] = error;
    break;
  }
  return std::nullopt;
}

std::optional<HttpErrors::Interception> HttpErrors::on_receive(const Packet& packet) {
  if (packet.from_opener) return std::nullopt;
  if (taken_over_.contains(packet.connection)) return Interception();
  const auto awaited = awaited_.find(packet.connection);
  if (awaited == awaited_.end() || packet.kind != Packet::Kind::kData || packet.bytes.empty() ||
      packet.sequence < awaited->second.reply_offset)
    return std::nullopt;
  const Error error = awaited_.extract(awaited).mapped();
  // An interim reply, such as 100 Continue, comes before the request's effect.
  if (packet.bytes.starts_with("HTTP/1.1 1")) return std::nullopt;
  Interception interception = answer(packet, error, "after");
  interception.status_in_place_of_reply = error.status;
  return interception;
}

HttpErrors::Interception HttpErrors::answer(Packet reply, const Error& error,
                                            std::string_view when) {
  reply.sequence = error.reply_offset;
  reply.bytes = bytes_of_error(error.status);
  reply.fin = true;
  taken_over_[reply.connection] = reply.sequence + reply.bytes.size() + 1;
  Packet reset{.kind = Packet::Kind::kReset,
               .from = reply.to,
               .to = reply.from,
               .connection = reply.connection,
               .from_opener = true,
               .acceptance = reply.acceptance};
  std::string note = fmt::format("({} to {} gets the error {}, {} it took effect)", error.request,
                                 guest::net::dotted(reply.from.address), error.status, when);
  return {std::move(reply), std::move(reset), std::move(note)};
}

}  // namespace seedbed::programs
