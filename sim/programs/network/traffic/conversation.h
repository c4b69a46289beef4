// Conversation: follows both streams of a TCP connection, and says what each segment carries.
//
//   Conversation conversation(80);
//   conversation.read({.from = Side::kClient, .bytes = "GET / HTTP/1.1\r\n\r\n"})  // "HTTP: GET /"
//
// The first bytes decide which decoder reads the connection. A request or a reply belongs to the
// segment with its last byte. Memory is bounded.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/network/traffic/decoder.h"

namespace seedbed::programs::traffic {

struct StreamSegment {
  Side from = Side::kClient;
  uint64_t offset = 0;  // of `bytes` in the stream, from 0
  std::string_view bytes;
  bool fin = false;
};

class Conversation {
 public:
  explicit Conversation(uint16_t server_port) : server_port_(server_port) {}

  // Takes the segments in the order in which they were sent. Returns "NAME: CONTENT", or nothing if
  // no decoder understands the segment. NAME is that of the decoder. It is followed by " reply" for
  // the server, and then by " part" if the segment completes no message, or by " resent" if it
  // repeats earlier bytes. It ends in " (2 behind)" if two segments with requests have followed the
  // request that a reply answers.
  std::string read(const StreamSegment& segment);
  // As the functions of Decoder.
  bool is_duplex() const { return decoder_ != nullptr && !has_failed_ && decoder_->is_duplex(); }
  std::optional<uint64_t> executions() const {
    return decoder_ == nullptr || has_failed_ ? std::nullopt : decoder_->executions();
  }

 private:
  struct Message {
    uint64_t end = 0;  // the offset after its last byte
    std::string text;
  };
  struct Stream {
    uint64_t sent = 0;              // the number of distinct bytes so far
    uint64_t position = 0;          // where the next unit begins; beyond `sent` within a large unit
    uint64_t understood = 0;        // the segments up to this offset had a decoder
    std::string unread;             // the bytes from `position` to `sent`
    std::vector<Message> messages;  // the latest, for retransmissions; the last may be unfinished
  };

  void decode(Side from, Stream& stream);
  void pair_message(Side from);
  Unit read_first_unit(Side from, std::string_view bytes);
  std::string describe(const StreamSegment& segment, const Stream& stream, uint64_t repeated) const;

  uint16_t server_port_;
  std::unique_ptr<Decoder> decoder_;  // null until one has accepted a unit
  // Segments that complete a request are numbered from 1.
  uint64_t request_segments_ = 0;
  std::deque<uint64_t> unanswered_;  // the segment of each such request
  uint64_t answered_ = 0;            // that of the request with the latest reply
  bool has_failed_ = false;
  std::array<Stream, 2> streams_;  // by side
};

}  // namespace seedbed::programs::traffic
