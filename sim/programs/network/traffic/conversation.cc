#include "sim/programs/network/traffic/conversation.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/programs/network/traffic/byte_text.h"

namespace seedbed::programs::traffic {
namespace {

constexpr size_t kMaxSegmentText = 1000;
constexpr size_t kMessagesForRetransmissions = 64;

}  // namespace

std::string Conversation::read(const StreamSegment& segment) {
  Stream& stream = streams_[static_cast<size_t>(segment.from)];
  // A sender leaves no gap, unless the trace is incomplete. A FIN takes one offset.
  if (segment.offset > stream.sent) {
    has_failed_ = has_failed_ || !segment.bytes.empty();
    return "";
  }
  const uint64_t end = segment.offset + segment.bytes.size();
  const uint64_t repeated = std::min(end, stream.sent) - segment.offset;
  if (end > stream.sent && !has_failed_) {
    stream.unread += segment.bytes.substr(std::min(std::max(stream.position, stream.sent), end) -
                                          segment.offset);
    const size_t known = stream.messages.size();
    decode(segment.from, stream);
    if (decoder_ != nullptr && (!has_failed_ || stream.messages.size() > known))
      stream.understood = end;
  }
  stream.sent = std::max(stream.sent, end);
  if (decoder_ == nullptr || end > stream.understood) return "";
  if (std::string last = segment.fin && !has_failed_ ? decoder_->close(segment.from) : "";
      !last.empty()) {
    stream.messages.push_back({end + 1, std::move(last)});
    pair_message(segment.from);
  }
  std::string text = describe(segment, stream, repeated);
  if (stream.messages.size() > kMessagesForRetransmissions) {
    stream.messages.erase(stream.messages.begin(),
                          stream.messages.end() - kMessagesForRetransmissions);
  }
  return text;
}

void Conversation::decode(Side from, Stream& stream) {
  bool has_request = false;
  std::string_view rest = stream.unread;
  while (!rest.empty()) {
    const std::string_view bytes = rest.substr(0, kMaxUnitBytes);
    Unit unit = decoder_ != nullptr ? decoder_->read(from, bytes) : read_first_unit(from, bytes);
    if (unit.status != Unit::Status::kRead) {
      has_failed_ = unit.status == Unit::Status::kInvalid || bytes.size() == kMaxUnitBytes;
      break;
    }
    stream.position += unit.size;
    rest.remove_prefix(std::min<uint64_t>(unit.size, rest.size()));
    if (unit.text.empty()) continue;
    stream.messages.push_back({stream.position, std::move(unit.text)});
    if (from == Side::kClient && !std::exchange(has_request, true)) ++request_segments_;
    pair_message(from);
  }
  stream.unread.erase(0, has_failed_ ? std::string::npos : stream.unread.size() - rest.size());
  if (stream.unread.empty()) stream.unread.shrink_to_fit();
}

void Conversation::pair_message(Side from) {
  if (from == Side::kClient) {
    if (decoder_->answers_in_order() && unanswered_.size() < kMaxRemembered)
      unanswered_.push_back(request_segments_);
  } else if (unanswered_.empty()) {
    answered_ = request_segments_;
  } else {
    answered_ = unanswered_.front();
    unanswered_.pop_front();
  }
}

Unit Conversation::read_first_unit(Side from, std::string_view bytes) {
  std::array candidates{make_http_decoder(),  make_postgres_decoder(),
                        make_mysql_decoder(), make_resp_decoder(server_port_),
                        make_amqp_decoder(),  make_nats_decoder(),
                        make_kafka_decoder(), make_mongodb_decoder()};
  bool is_undecided = false;
  for (std::unique_ptr<Decoder>& candidate : candidates) {
    Unit unit = candidate->read(from, bytes);
    is_undecided = is_undecided || unit.status == Unit::Status::kIncomplete;
    if (unit.status != Unit::Status::kRead) continue;
    decoder_ = std::move(candidate);
    return unit;
  }
  return is_undecided ? Unit::incomplete() : Unit::invalid();
}

// The first `repeated` bytes of the segment are a retransmission.
std::string Conversation::describe(const StreamSegment& segment, const Stream& stream,
                                   uint64_t repeated) const {
  const uint64_t size = segment.bytes.size();
  const uint64_t end = segment.offset + size + (segment.fin ? 1 : 0);
  const bool is_resent = size > 0 && repeated == size;
  std::string content;
  for (const Message& message : stream.messages) {
    if (message.end <= segment.offset || message.end > end) continue;
    const bool is_old = !is_resent && message.end <= segment.offset + repeated;
    append_item(content, "; ", (is_old ? "(resent) " : "") + message.text, kMaxSegmentText);
  }
  if (content.empty() && size == 0) return "";
  std::string kind = is_resent ? " resent" : content.empty() ? " part" : "";
  if (kind.empty() && segment.from == Side::kServer && !is_duplex() &&
      answered_ < request_segments_)
    kind = fmt::format(" ({} behind)", request_segments_ - answered_);
  if (content.empty() && !is_resent && !has_failed_) content = decoder_->progress(segment.from);
  if (content.empty()) content = fmt::format("{} byte{}", size, size == 1 ? "" : "s");
  return fmt::format("{}{}{}: {}", decoder_->name(), segment.from == Side::kServer ? " reply" : "",
                     kind, content);
}

}  // namespace seedbed::programs::traffic
