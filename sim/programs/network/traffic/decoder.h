// Decoder: reads both streams of one TCP connection as the requests and replies of one protocol.
//
//   std::unique_ptr<Decoder> decoder = make_resp_decoder(6379);
//   decoder->read(Side::kClient, "*1\r\n$4\r\nPING\r\n")   // a unit of 4 bytes, without a text
//   decoder->read(Side::kClient, "$4\r\nPING\r\n")         // a unit of 10 bytes: "PING"
//
// A decoder accepts its first unit only if that identifies its protocol. Its memory is bounded, and
// the texts of its messages do not depend on where the segments end. To add a protocol: a file with
// its decoder, and a line in conversation.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed::programs::traffic {

// The client is the side that has opened the connection.
enum class Side : uint8_t { kClient, kServer };

// A decoder sees at most this many bytes of a unit.
inline constexpr size_t kMaxUnitBytes = 16 << 10;
// The number of unanswered requests, and of prepared statements, that a decoder remembers.
inline constexpr size_t kMaxRemembered = 1024;

// The piece of a stream that a decoder reads in one step, such as a line or a packet.
struct Unit {
  enum class Status : uint8_t { kRead, kIncomplete, kInvalid };

  static Unit incomplete() { return {.status = Status::kIncomplete}; }
  static Unit invalid() { return {.status = Status::kInvalid}; }

  Status status = Status::kRead;
  uint64_t size = 0;  // positive; it may exceed the bytes that the decoder was given
  std::string text;   // of the request or reply that the unit completes; else empty
};

class Decoder {
 public:
  virtual ~Decoder() = default;

  // What diagrams call a request: "HTTP".
  virtual std::string_view name() const = 0;
  // True if each request gets a reply, in the order of the requests.
  virtual bool answers_in_order() const { return false; }
  // True if both sides send when they like, so that no reply belongs to the latest message.
  virtual bool is_duplex() const { return false; }
  // Reads the unit with which `bytes` begin; they are not empty. After an incomplete unit, the same
  // bytes come again with more. After an invalid one, the decoder is not used again.
  virtual Unit read(Side from, std::string_view bytes) = 0;
  // The text of the message that the end of the stream completes; else empty.
  virtual std::string close(Side /*from*/) { return ""; }
  // How many requests so far may have read or changed data, unlike one that logs in or prepares a
  // statement. Nothing if the decoder cannot tell.
  virtual std::optional<uint64_t> executions() const { return std::nullopt; }
  // What is known of an unfinished message; may be empty.
  virtual std::string progress(Side /*from*/) const { return ""; }
};

// True if `bytes` hold a unit of `size` bytes, or as much of it as a decoder ever sees.
inline bool holds_unit(std::string_view bytes, uint64_t size) {
  return bytes.size() >= size || bytes.size() >= kMaxUnitBytes;
}

std::unique_ptr<Decoder> make_http_decoder();
std::unique_ptr<Decoder> make_postgres_decoder();
std::unique_ptr<Decoder> make_mysql_decoder();
std::unique_ptr<Decoder> make_amqp_decoder();
std::unique_ptr<Decoder> make_nats_decoder();
std::unique_ptr<Decoder> make_kafka_decoder();
std::unique_ptr<Decoder> make_mongodb_decoder();
// A connection may begin with an inline command only at a standard port of Redis.
std::unique_ptr<Decoder> make_resp_decoder(uint16_t server_port);

}  // namespace seedbed::programs::traffic
