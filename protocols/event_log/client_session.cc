#include "protocols/event_log/client_session.h"

#include <utility>

#include "protocols/parts/calls/leader_call.h"
#include "sim/core/codec.h"
#include "sim/core/join.h"

namespace seedbed::event_log {
namespace {

// A poll gives up on one partition early, to serve its others.
constexpr Duration kPollFetchTimeout = 50ms;

Duration request_timeout(const Config& config) { return 500ms + config.extra_time; }

Record decode_fetched(const std::string& bytes) {
  std::optional<Record> record = Codec::decode<Record>(bytes);
  INVARIANT(record.has_value(), "a broker returned a record that cannot be decoded");
  return *std::move(record);
}

Message::Kind message_kind(Record::Kind kind) {
  if (kind == Record::Kind::kEvent) return Message::Kind::kSent;
  return kind == Record::Kind::kPut ? Message::Kind::kPut : Message::Kind::kDeleted;
}

}  // namespace

Session::Session(Env& env, Config config)
    : env_(env),
      config_(std::move(config)),
      controller_(config_.controllers()),
      tables_(config_.partitions),
      idle_(env.scheduler()),
      pipeline_changed_(env.scheduler()) {
  for (Partition partition = 0; partition < config_.partitions; ++partition) {
    leaders_.emplace_back(config_.replicas_of(partition));
  }
}

Response Session::attempt(const Operation& what, uint64_t operation) {
  if (operation > latest_) {
    latest_ = operation;
    pipeline_.reset();
  }
  const std::string& function = what.function;
  if (function == kSend) return write(Record::Kind::kEvent, what, operation);
  if (function == kSendAll) return write_all(what, operation);
  if (function == kPut || function == kCas) return write(Record::Kind::kPut, what, operation);
  if (function == kDelete) return write(Record::Kind::kTombstone, what, operation);
  if (function == kGet) return read(what, operation);
  if (function == kPoll || function == kCommit) return consume(what, operation);
  return Response::fail("event_log has no operation " + in_quotes(function));
}

// --- Producing ---

// Barriers and conditional records reveal the log, so they always wait for the high watermark.
wire::Produce::Request Session::request_for(Record::Kind kind, const Operation& what,
                                            uint64_t sequence) const {
  const bool is_barrier = kind == Record::Kind::kBarrier;
  const Record record{.stamp = {.producer = env_.self(),
                                .producer_epoch = number(env_.incarnation()),
                                .sequence = sequence},
                      .kind = kind,
                      .key = what.key,
                      .value = what.argument};
  wire::Produce::Request request;
  request.set_partition(config_.partition_of(what.key));
  request.set_record(Codec::encode(record));
  if (what.function == kCas) {
    wire::Produce::Condition& condition = *request.mutable_condition();
    if (what.expected) condition.set_value(*what.expected);
  } else if (!is_barrier && !config_.acks_all) {
    request.set_acks(wire::LEADER);
  }
  return request;
}

std::optional<wire::Produce::Response> Session::produce(Record::Kind kind, const Operation& what,
                                                        uint64_t operation) {
  const wire::Produce::Request request = request_for(kind, what, config_.first_sequence(operation));
  auto response = calls::call_leader<wire::Produce>(env_, leaders_[request.partition()], request,
                                                    request_timeout(config_));
  if (response && response->out_of_order()) response.reset();
  return response;
}

Response Session::write(Record::Kind kind, const Operation& what, uint64_t operation) {
  const auto response = produce(kind, what, operation);
  if (!response) return Response::info("the record was not acknowledged");
  if (what.function == kSend) return Response::number_is(static_cast<int64_t>(response->offset()));
  return response->barrier() ? Response::mismatch() : Response::done();
}

Response Session::write_all(const Operation& what, uint64_t operation) {
  const std::vector<std::string> values = values_of(what);
  if (config_.max_in_flight == 1 || values.empty() || values.size() > kMaxSendAll) {
    return Response::fail("send_all needs max_in_flight above 1, and 1 to 100 values");
  }
  if (operation < latest_) return Response::info("a later operation has begun");
  if (!pipeline_) {
    pipeline_ = std::make_shared<Pipeline>(env_, leaders_[config_.partition_of(what.key)],
                                           pipeline_changed_, config_.max_in_flight);
    uint64_t sequence = config_.first_sequence(operation);
    for (const std::string& value : values) {
      pipeline_->add(request_for(Record::Kind::kEvent, send(what.key, value), sequence++));
    }
  }
  const std::shared_ptr<Pipeline> pipeline = pipeline_;  // a later operation resets the member
  const auto offsets = pipeline->drain(request_timeout(config_));
  if (!offsets) return Response::info("a record was not acknowledged");
  return Response::found(join_with(*offsets, " "));
}

// --- Replay ---

std::optional<wire::Fetch::Response> Session::fetch(Partition partition, EpochEnd position,
                                                    bool is_poll) {
  wire::Fetch::Request request;
  request.set_partition(partition);
  request.set_offset(position.end);
  request.set_last_epoch(position.epoch);
  request.set_skip_expired(is_poll && config_.retention > 0);
  return calls::call_leader<wire::Fetch>(env_, leaders_[partition], request,
                                         is_poll ? kPollFetchTimeout : request_timeout(config_));
}

// The replay must reach the high watermark, and not only the barrier: compaction may have replaced
// a value before the barrier by one after it.
Response Session::read(const Operation& what, uint64_t operation) {
  const auto barrier = produce(Record::Kind::kBarrier, what, operation);
  if (!barrier) return Response::fail("the barrier was not acknowledged");
  Table& table = tables_[barrier->partition()];
  for (;;) {
    const EpochEnd from = table.position;
    const auto response = fetch(barrier->partition(), from, /*is_poll=*/false);
    if (!response) return Response::fail("the partition has no leader");
    // Another attempt has moved the table meanwhile.
    if (table.position.end != from.end || table.position.epoch != from.epoch) continue;
    if (response->diverged()) {
      table = {};
      env_.reached("event_log.replay_restarted");
      continue;
    }
    for (const std::string& bytes : response->records()) {
      Record record = decode_fetched(bytes);
      table.position = {.epoch = record.epoch, .end = record.offset + 1};
      if (record.kind == Record::Kind::kPut) table.values[record.key] = std::move(record.value);
      if (record.kind == Record::Kind::kTombstone) table.values.erase(record.key);
    }
    if (response->more()) continue;
    if (table.position.end <= barrier->offset() || table.position.epoch < barrier->leader_epoch()) {
      return Response::fail("the leader has changed");
    }
    const auto found = table.values.find(what.key);
    return found == table.values.end() ? Response::absent() : Response::found(found->second);
  }
}

// --- Consuming ---

// A late attempt of an earlier operation must neither move nor commit the positions.
Response Session::consume(const Operation& what, uint64_t operation) {
  while (consuming_) idle_.wait();
  if (operation < latest_) return Response::info("a later operation has begun");
  consuming_ = true;
  Response response =
      what.function == kPoll ? poll_once(what.key, operation) : commit_positions(what.key);
  consuming_ = false;
  idle_.notify_all();
  return response;
}

// Once an attempt has failed, the caller may have given up. Later attempts then return no records.
Response Session::poll_once(const std::string& group, uint64_t operation) {
  if (last_poll_.operation != operation) last_poll_ = {.operation = operation, .result = {}};
  if (last_poll_.result) return *last_poll_.result;
  std::optional<Batch> batch;
  if (heartbeat(group)) {
    Membership advanced = groups_[group];
    batch = fetch_batch(advanced);
    if (batch && last_poll_.has_failed)
      batch = Batch{.generation = batch->generation, .messages = {}};
    if (batch && !last_poll_.has_failed) groups_[group] = std::move(advanced);
  }
  if (!batch) {
    last_poll_.has_failed = true;
    return Response::fail("the coordinator or the partitions have no leader");
  }
  if (config_.rules.commits_in_poll()) commit_positions(group);
  return last_poll_.result.emplace(response_of(*batch));
}

bool Session::heartbeat(const std::string& group) {
  wire::GroupHeartbeat::Request request;
  request.set_group(group);
  request.set_incarnation(number(env_.incarnation()));
  const auto response = calls::call_leader<wire::GroupHeartbeat>(env_, controller_, request,
                                                                 request_timeout(config_));
  if (!response) return false;
  const wire::Group& state = response->group();
  Membership& membership = groups_[group];
  if (state.generation() <= membership.generation) return true;
  membership = {.generation = state.generation(), .positions = {}};
  for (int partition = 0; partition < state.owners_size(); ++partition) {
    if (state.owners(partition) != number(env_.self())) continue;
    membership.positions[static_cast<Partition>(partition)] = state.offsets(partition);
  }
  return true;
}

// Returns nothing if none of the consumer's partitions answered.
std::optional<Batch> Session::fetch_batch(Membership& membership) {
  Batch batch{.generation = membership.generation, .messages = {}};
  bool answered = membership.positions.empty();
  for (auto& [partition, position] : membership.positions) {
    const auto response = fetch(partition, {.epoch = 0, .end = position}, /*is_poll=*/true);
    if (!response) continue;
    answered = true;
    if (position < response->log_start()) {
      position = batch.resets[partition] = response->log_start();
      env_.reached("event_log.offset_reset");
    }
    for (const std::string& bytes : response->records()) {
      Record record = decode_fetched(bytes);
      position = record.offset + 1;
      if (record.kind == Record::Kind::kBarrier) continue;
      batch.messages.push_back({.partition = partition,
                                .offset = record.offset,
                                .kind = message_kind(record.kind),
                                .key = std::move(record.key),
                                .value = std::move(record.value)});
    }
  }
  return answered ? std::optional(std::move(batch)) : std::nullopt;
}

Response Session::commit_positions(const std::string& group) {
  const Membership& membership = groups_[group];
  wire::CommitOffsets::Request request;
  request.set_group(group);
  request.set_generation(membership.generation);
  request.mutable_offsets()->Resize(static_cast<int>(config_.partitions), 0);
  for (const auto& [partition, position] : membership.positions) {
    request.set_offsets(static_cast<int>(partition), position);
  }
  const auto response =
      calls::call_leader<wire::CommitOffsets>(env_, controller_, request, request_timeout(config_));
  if (!response) return Response::info("the coordinator did not answer");
  return Response::number_is(response->fenced() ? 0 : request.generation());
}

}  // namespace seedbed::event_log
