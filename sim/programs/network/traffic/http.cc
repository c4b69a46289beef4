// HTTP/1.0 and 1.1 (RFC 9112). A unit is a line, or as much of a body as has come.

#include <algorithm>
#include <array>
#include <charconv>
#include <deque>
#include <optional>
#include <utility>

#include "sim/core/strings.h"
#include "sim/history/formats/gzip.h"
#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/decoder.h"

namespace seedbed::programs::traffic {
namespace {

constexpr size_t kMaxKeptBodyBytes = 4096;

std::optional<uint64_t> http_number(std::string_view text, int base) {
  uint64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value, base);
  return error == std::errc() && stop == end ? std::optional(value) : std::nullopt;
}

// True for headers such as Idempotency-Key and X-Request-Id, but not for credentials.
bool identifies_request(std::string_view lower_name) {
  return lower_name.ends_with("idempotency-key") || lower_name.ends_with("request-id") ||
         lower_name.ends_with("correlation-id");
}

class HttpDecoder final : public Decoder {
 public:
  std::string_view name() const override { return "HTTP"; }
  bool answers_in_order() const override { return true; }

  Unit read(Side from, std::string_view bytes) override {
    if (is_tunnel_) return Unit::invalid();
    Message& message = messages_[static_cast<size_t>(from)];
    if (message.part == Part::kBody || message.part == Part::kChunk ||
        message.part == Part::kBodyUntilClose)
      return read_body(message, bytes);
    const size_t end = bytes.find('\n');
    if (end == std::string_view::npos) return Unit::incomplete();
    const std::string_view line = without_blanks(bytes.substr(0, end));
    if (!read_line(from, message, line)) return Unit::invalid();
    return {.size = end + 1, .text = message.part == Part::kDone ? finish(message) : ""};
  }

  std::string close(Side from) override {
    Message& message = messages_[static_cast<size_t>(from)];
    return message.part == Part::kBodyUntilClose ? finish(message) : "";
  }

  // A body may never end, as in a stream of notifications.
  std::string progress(Side from) const override {
    const Message& message = messages_[static_cast<size_t>(from)];
    return message.latest.empty() ? message.head : message.head + " .. " + message.latest;
  }

 private:
  enum class Part : uint8_t {
    kStartLine,
    kHeaders,
    kBody,
    kBodyUntilClose,
    kChunkSize,
    kChunk,
    kChunkEnd,
    kTrailers,
    kDone
  };
  enum class Method : uint8_t { kHead, kConnect, kOther };

  struct Message {
    Part part = Part::kStartLine;
    std::string head;  // the start line, and the headers that are shown
    uint64_t status = 0;
    bool is_chunked = false;
    bool is_compressed = false;
    std::optional<uint64_t> remaining;  // of the body or the chunk
    std::string body;                   // its first bytes
    uint64_t body_size = 0;
    std::string latest;  // the text of the last piece of the body
  };

  // These return false if the line is malformed.
  bool read_line(Side from, Message& message, std::string_view line) {
    switch (message.part) {
      case Part::kStartLine:
        if (line.empty()) return has_request_;  // section 2.2
        message.part = Part::kHeaders;
        return from == Side::kClient ? read_request_line(message, line)
                                     : read_status_line(message, line);
      case Part::kHeaders:
        if (!line.empty()) return read_header(message, line);
        message.part = part_after_headers(from, message);
        return true;
      case Part::kChunkSize:
        message.remaining = http_number(without_blanks(line.substr(0, line.find(';'))), 16);
        message.part = message.remaining == 0U ? Part::kTrailers : Part::kChunk;
        return message.remaining.has_value();
      case Part::kChunkEnd: message.part = Part::kChunkSize; return line.empty();
      default:
        if (line.empty()) message.part = Part::kDone;
        return true;
    }
  }

  bool read_request_line(Message& message, std::string_view line) {
    if (!line.ends_with(" HTTP/1.1") && !line.ends_with(" HTTP/1.0")) return false;
    message.head = field_text(line.substr(0, line.rfind(' ')));
    unanswered_.push_back(line.starts_with("HEAD ")      ? Method::kHead
                          : line.starts_with("CONNECT ") ? Method::kConnect
                                                         : Method::kOther);
    has_request_ = true;
    return !message.head.empty() && unanswered_.size() <= kMaxRemembered;
  }

  bool read_status_line(Message& message, std::string_view line) const {
    constexpr size_t kStatusOffset = std::string_view("HTTP/1.1 ").size();
    if (!has_request_ || !line.starts_with("HTTP/1.") || line.size() < kStatusOffset) return false;
    message.status = http_number(line.substr(kStatusOffset, 3), 10).value_or(0);
    message.head = field_text(line.substr(kStatusOffset));
    return message.status >= 100;
  }

  static bool read_header(Message& message, std::string_view line) {
    const size_t colon = line.find(':');
    if (colon == std::string_view::npos) return true;  // continues a folded header
    const std::string name = ascii_lower(line.substr(0, colon));
    const std::string_view value = without_blanks(line.substr(colon + 1));
    if (name == "transfer-encoding") message.is_chunked = ascii_lower(value).ends_with("chunked");
    if (name == "content-encoding") message.is_compressed = ascii_lower(value) != "identity";
    if (identifies_request(name)) append_item(message.head, " ", "[" + field_text(line) + "]");
    if (name != "content-length") return true;
    message.remaining = http_number(value, 10);
    return message.remaining.has_value();
  }

  // Section 6.3.
  Part part_after_headers(Side from, const Message& message) {
    if (from == Side::kServer) {
      is_tunnel_ = message.status == 101;
      if (message.status < 200) return Part::kDone;
      const Method method = unanswered_.empty() ? Method::kOther : unanswered_.front();
      if (!unanswered_.empty()) unanswered_.pop_front();
      is_tunnel_ = method == Method::kConnect && message.status < 300;
      if (is_tunnel_ || method == Method::kHead || message.status == 204 || message.status == 304)
        return Part::kDone;
    }
    if (message.is_chunked) return Part::kChunkSize;
    if (message.remaining) return *message.remaining > 0 ? Part::kBody : Part::kDone;
    return from == Side::kServer ? Part::kBodyUntilClose : Part::kDone;
  }

  static Unit read_body(Message& message, std::string_view bytes) {
    bytes = bytes.substr(0, message.remaining.value_or(bytes.size()));
    message.body += bytes.substr(0, kMaxKeptBodyBytes - message.body.size());
    message.body_size += bytes.size();
    message.latest = readable(without_blanks(bytes));
    if (message.remaining) *message.remaining -= bytes.size();
    if (message.remaining != 0U) return {.size = bytes.size()};
    if (message.part == Part::kBody) return {.size = bytes.size(), .text = finish(message)};
    message.part = Part::kChunkEnd;
    return {.size = bytes.size()};
  }

  static std::string finish(Message& slot) {
    Message message = std::exchange(slot, {});
    if (std::string text =
            message.is_compressed ? inflated_start(message.body, kMaxKeptBodyBytes) : "";
        !text.empty()) {
      message.body = std::move(text);
      message.body_size = message.body.size();
    }
    const std::string body = message.body_size > message.body.size()
                                 ? field_text(message.body, message.body_size)
                                 : field_text(without_blanks(message.body));
    return body.empty() ? message.head : message.head + " " + body;
  }

  std::array<Message, 2> messages_;  // by side
  std::deque<Method> unanswered_;
  bool has_request_ = false;
  bool is_tunnel_ = false;  // another protocol has taken over
};

}  // namespace

std::unique_ptr<Decoder> make_http_decoder() { return std::make_unique<HttpDecoder>(); }

}  // namespace seedbed::programs::traffic
