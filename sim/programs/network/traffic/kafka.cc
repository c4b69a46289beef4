// Kafka's protocol. A unit is a request or a response. Their fields differ between versions, so the
// text has only the name of the request, and the readable words of what carries records.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/decoder.h"
#include "sim/programs/network/traffic/field_reader.h"

namespace seedbed::programs::traffic {
namespace {

struct KafkaApi {
  uint64_t key = 0;
  const char* name = "";
  bool is_execution = false;
};

constexpr uint64_t kProduceKey = 0;
constexpr uint64_t kFetchKey = 1;
constexpr uint64_t kApiVersionsKey = 18;
constexpr KafkaApi kKafkaApis[] = {{kProduceKey, "Produce", true},
                                   {kFetchKey, "Fetch", true},
                                   {2, "ListOffsets"},
                                   {3, "Metadata"},
                                   {8, "OffsetCommit", true},
                                   {9, "OffsetFetch"},
                                   {10, "FindCoordinator"},
                                   {11, "JoinGroup"},
                                   {12, "Heartbeat"},
                                   {13, "LeaveGroup"},
                                   {14, "SyncGroup"},
                                   {kApiVersionsKey, "ApiVersions"},
                                   {19, "CreateTopics"},
                                   {22, "InitProducerId"},
                                   {26, "EndTxn", true},
                                   {28, "TxnOffsetCommit", true}};

const KafkaApi* kafka_api(uint64_t key) {
  const auto* const api = std::ranges::find(kKafkaApis, key, &KafkaApi::key);
  return api == std::end(kKafkaApis) ? nullptr : api;
}

class KafkaDecoder final : public Decoder {
 public:
  std::string_view name() const override { return "Kafka"; }
  // A consumer sends other requests while its Fetch waits.
  bool is_duplex() const override { return true; }
  std::optional<uint64_t> executions() const override { return executions_; }

  Unit read(Side from, std::string_view bytes) override {
    if (!is_known_ && from == Side::kServer) return Unit::invalid();
    FieldReader fields(bytes);
    const uint64_t length = fields.big_endian(4);
    if (!is_known_ && !fields.failed() && (length < 10 || length > 1000)) return Unit::invalid();
    if (fields.failed() || !holds_unit(bytes, 4 + length)) return Unit::incomplete();
    FieldReader message(fields.bytes(length));
    if (from == Side::kClient) return read_request(message, 4 + length);
    const auto request = unanswered_.extract(message.big_endian(4));
    const KafkaApi* const api = request.empty() ? nullptr : kafka_api(request.mapped());
    if (api == nullptr || !api->is_execution) return {.size = 4 + length, .text = "answer"};
    ++executions_;
    return {.size = 4 + length,
            .text = api->key == kFetchKey ? readable(message.rest())
                                          : fmt::format("answer to {}", api->name)};
  }

 private:
  Unit read_request(FieldReader& fields, uint64_t size) {
    const uint64_t key = fields.big_endian(2);
    fields.bytes(2);  // the version
    const uint64_t correlation = fields.big_endian(4);
    const int64_t client_bytes = sign_extended(fields.big_endian(2), 2);
    fields.bytes(std::max<int64_t>(client_bytes, 0));
    if (fields.failed() || (!is_known_ && key != kApiVersionsKey)) return Unit::invalid();
    is_known_ = true;
    if (unanswered_.size() == kMaxRemembered) unanswered_.erase(unanswered_.begin());
    unanswered_[correlation] = key;
    const KafkaApi* const api = kafka_api(key);
    if (api == nullptr) return {.size = size, .text = fmt::format("request {}", key)};
    executions_ += api->is_execution ? 1 : 0;
    return {.size = size,
            .text = api->name + (key == kProduceKey ? " " + readable(fields.rest()) : "")};
  }

  bool is_known_ = false;
  std::map<uint64_t, uint64_t> unanswered_;  // the keys, by correlation id
  uint64_t executions_ = 0;
};

}  // namespace

std::unique_ptr<Decoder> make_kafka_decoder() { return std::make_unique<KafkaDecoder>(); }

}  // namespace seedbed::programs::traffic
