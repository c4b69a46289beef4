// AMQP 0-9-1, the protocol of RabbitMQ. A unit is a frame. A message has a frame with its method,
// one with its size, and those of its body.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/decoder.h"
#include "sim/programs/network/traffic/field_reader.h"

namespace seedbed::programs::traffic {
namespace {

constexpr std::string_view kAmqpGreeting{"AMQP\0\0\x09\x01", 8};
constexpr size_t kFrameHeaderBytes = 7;

enum class FrameType : uint8_t { kMethod = 1, kHeader = 2, kBody = 3, kHeartbeat = 8 };

// The number of the class, times 1000, plus that of the method.
enum class AmqpMethod : uint32_t {
  kConnectionClose = 10'050,
  kChannelClose = 20'040,
  kQueueDeclare = 50'010,
  kConsume = 60'020,
  kPublish = 60'040,
  kReturn = 60'050,
  kDeliver = 60'060,
  kGet = 60'070,
  kGetOk = 60'071,
  kGetEmpty = 60'072,
  kAck = 60'080,
  kReject = 60'090,
  kNack = 60'120,
  kCommit = 90'020,
  kCommitOk = 90'021,
};

std::string short_string(FieldReader& fields) {
  const std::string_view text = fields.bytes(fields.big_endian(1));
  return text.empty() ? "" : field_text(text);
}

// "orders/created", or the queue alone for the default exchange.
std::string route_in(FieldReader& fields) {
  const std::string exchange = short_string(fields);
  const std::string key = short_string(fields);
  return exchange + (exchange.empty() || key.empty() ? "" : "/") + key;
}

std::string delivery_in(FieldReader& fields) {
  const uint64_t tag = fields.big_endian(8);
  const bool is_repeated = fields.big_endian(1) != 0;
  return fmt::format("deliver #{}{} from {}", tag, is_repeated ? " again" : "", route_in(fields));
}

class AmqpDecoder final : public Decoder {
 public:
  std::string_view name() const override { return "AMQP"; }
  bool is_duplex() const override { return true; }
  std::optional<uint64_t> executions() const override { return executions_; }

  Unit read(Side from, std::string_view bytes) override {
    if (!is_greeted_) {
      if (from == Side::kServer ||
          !kAmqpGreeting.starts_with(bytes.substr(0, kAmqpGreeting.size())))
        return Unit::invalid();
      if (bytes.size() < kAmqpGreeting.size()) return Unit::incomplete();
      is_greeted_ = true;
      return {.size = kAmqpGreeting.size(), .text = "connect"};
    }
    FieldReader fields(bytes);
    const auto type = static_cast<FrameType>(fields.big_endian(1));
    const Channel channel{from, fields.big_endian(2)};
    const uint64_t length = fields.big_endian(4);
    const uint64_t size = kFrameHeaderBytes + length + 1;
    if (fields.failed() || !holds_unit(bytes, size)) return Unit::incomplete();
    FieldReader payload(fields.bytes(length));
    switch (type) {
      case FrameType::kMethod: return {.size = size, .text = read_method(channel, payload)};
      case FrameType::kHeader: return {.size = size, .text = read_size(channel, payload)};
      case FrameType::kBody: return {.size = size, .text = read_body(channel, payload, length)};
      case FrameType::kHeartbeat: return {.size = size, .text = "heartbeat"};
    }
    return Unit::invalid();
  }

 private:
  using Channel = std::pair<Side, uint64_t>;
  struct OpenContent {
    std::string text;
    uint64_t size = 0;
    uint64_t missing = 0;
  };

  std::string read_method(Channel channel, FieldReader& fields) {
    const uint64_t group = fields.big_endian(2);
    const auto after = [&](size_t skipped) -> FieldReader& {
      return fields.bytes(skipped), fields;
    };
    const bool is_client = channel.first == Side::kClient;
    switch (static_cast<AmqpMethod>(group * 1000 + fields.big_endian(2))) {
      case AmqpMethod::kPublish: return begin(channel, "publish to " + route_in(after(2)));
      case AmqpMethod::kReturn: return begin(channel, "return: " + short_string(after(2)));
      case AmqpMethod::kDeliver: return begin(channel, delivery_in(after(fields.big_endian(1))));
      case AmqpMethod::kGetOk: return begin(channel, delivery_in(fields));
      case AmqpMethod::kGet: return executed("get from " + short_string(after(2)));
      case AmqpMethod::kGetEmpty: return executed("empty");
      case AmqpMethod::kAck:
        return executed(
            fmt::format("{} #{}", is_client ? "acknowledge" : "confirm", fields.big_endian(8)));
      case AmqpMethod::kReject:
      case AmqpMethod::kNack: return executed(fmt::format("reject #{}", fields.big_endian(8)));
      case AmqpMethod::kCommit: return executed("commit");
      case AmqpMethod::kCommitOk: return executed("committed");
      case AmqpMethod::kQueueDeclare: return "declare the queue " + short_string(after(2));
      case AmqpMethod::kConsume: return "consume " + short_string(after(2));
      case AmqpMethod::kConnectionClose:
      case AmqpMethod::kChannelClose: return "close: " + short_string(after(2));
    }
    return "set-up";
  }

  std::string begin(Channel channel, std::string text) {
    if (open_.size() < kMaxRemembered) open_[channel] = {.text = std::move(text)};
    return "";
  }

  std::string read_size(Channel channel, FieldReader& fields) {
    const auto content = open_.find(channel);
    if (content == open_.end()) return "";
    fields.bytes(4);
    content->second.size = content->second.missing = fields.big_endian(8);
    return content->second.size > 0 ? ""
                                    : executed(std::move(open_.extract(content).mapped().text));
  }

  std::string read_body(Channel channel, const FieldReader& fields, uint64_t length) {
    const auto content = open_.find(channel);
    if (content == open_.end() || length == 0) return "";
    auto& [text, size, missing] = content->second;
    if (missing == size && size > 0) text += " " + field_text(fields.rest(), size);
    missing -= std::min(missing, length);
    return missing > 0 ? "" : executed(std::move(open_.extract(content).mapped().text));
  }

  std::string executed(std::string text) {
    ++executions_;
    return text;
  }

  bool is_greeted_ = false;
  std::map<Channel, OpenContent> open_;
  uint64_t executions_ = 0;
};

}  // namespace

std::unique_ptr<Decoder> make_amqp_decoder() { return std::make_unique<AmqpDecoder>(); }

}  // namespace seedbed::programs::traffic
