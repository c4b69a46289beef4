// Invariants:
// 1. Within one leader epoch, the leader's log only grows.
// 2. A follower asks for an offset only when it has stored all records below it.
// 3. Two logs with the same epoch at an offset agree up to there, apart from removed records.
#include "protocols/event_log/replica.h"

#include <algorithm>
#include <utility>

#include "protocols/parts/calls/leader_call.h"
#include "sim/core/codec.h"

namespace seedbed::event_log {
namespace {

constexpr Site kSlowFollower("event_log.slow_follower", ChoiceClass::kFault);
constexpr Site kSlowProposal("event_log.slow_proposal", ChoiceClass::kFault);
constexpr Duration kFetchTimeout = 200ms;
constexpr Duration kFetchBackoff = 20ms;
constexpr Duration kIsrTick = 50ms;

// Adds the first of `records` that are below `limit`. Returns true if others were left out.
template <class Response>
bool add_batch(std::span<const Record> records, Offset limit, size_t most, Response& response) {
  for (const Record& record : records) {
    if (record.offset >= limit) break;
    if (std::cmp_equal(response.records_size(), most)) return true;
    response.add_records(Codec::encode(record));
  }
  return false;
}

}  // namespace

Replica::Replica(BrokerContext& broker, Partition partition)
    : broker_(broker),
      env_(broker.env),
      config_(broker.config),
      partition_(partition),
      changed_(env_.scheduler()) {}

void Replica::start() {
  env_.spawn("replica", [this] { run(); });
  env_.spawn("isr", [this] { maintain_isr(); });
}

void Replica::update(const wire::PartitionState& state) {
  if (state.partition_epoch() <= state_.partition_epoch()) return;
  state_ = state;
  if (leads_in(state.leader_epoch()) && state.leader() == number(env_.self())) {
    leader_->on_change(state);
    advance_high_watermark();
  } else {
    leader_.reset();
  }
  changed_.notify_all();
}

void Replica::run() {
  for (;;) {
    // A follower that stopped while it copied expired records may be below its own log start.
    truncate(log().end());
    expire(log_start());
    if (state_.leader() == 0) {
      changed_.wait();
    } else if (state_.leader() == number(env_.self())) {
      lead();
    } else {
      follow();
    }
  }
}

// --- Leading ---

void Replica::lead() {
  broker_.logs.await_stored();
  if (state_.leader() != number(env_.self())) return;
  const Epoch epoch = leader_.emplace(config_, state_, log(), env_.now()).epoch();
  report_leading(/*begins=*/true);
  changed_.notify_all();
  while (leads_in(epoch)) {
    advance_high_watermark();
    const Offset end = log().end();
    if (leader_->flushed() == end) {
      changed_.wait();
      continue;
    }
    broker_.logs.await_stored();
    if (leads_in(epoch)) leader_->on_flush(end);
    changed_.notify_all();
  }
}

void Replica::maintain_isr() {
  for (;; env_.sleep(kIsrTick)) {
    while (!leader_) changed_.wait();
    const wire::PartitionState* proposed =
        leader_->propose(high_watermark_, broker_.fenced, env_.now());
    if (proposed == nullptr) continue;
    env_.reached(proposed->isr_size() < state_.isr_size() ? ProbeName("event_log.isr_shrinks")
                                                          : ProbeName("event_log.isr_grows"));
    wire::AlterPartition::Request request;
    *request.mutable_proposed() = *proposed;
    env_.sleep(40ms * static_cast<int64_t>(env_.buggify(kSlowProposal, 8)));
    const auto response =
        calls::call_leader<wire::AlterPartition>(env_, broker_.controller, request, kFetchTimeout);
    if (response) update(response->state());
  }
}

void Replica::advance_high_watermark() {
  const Offset replicated = leader_->replicated();
  if (replicated <= high_watermark_) return;
  high_watermark_ = replicated;
  report_leading(/*begins=*/false);
  // Like Kafka's segments, half a retention's worth of records expires at a time.
  const Offset end = config_.rules.retention_counts_from(high_watermark_, log().end());
  if (config_.retention > 0 && end > log_start() + config_.retention * 3 / 2) {
    expire(end - config_.retention);
  }
  compact();
  changed_.notify_all();
}

void Replica::report_leading(bool begins) {
  wire::Leading leading;
  leading.set_partition(partition_);
  leading.set_leader_epoch(leader_->epoch());
  leading.set_high_watermark(high_watermark_);
  leading.set_begins(begins);
  env_.probe(leading);
}

template <class Done>
bool Replica::wait_as_leader(Epoch epoch, Done done) {
  const NodeTime deadline = env_.now() + kLongPoll;
  const auto is_over = [&] { return !leads_in(epoch) || done(); };
  while (!is_over()) {
    const Duration left = deadline - env_.now();
    if (left <= Duration::zero() || !changed_.wait_for(left, is_over)) break;
  }
  return leads_in(epoch);
}

wire::Produce::Response Replica::handle(NodeId /*from*/, const wire::Produce::Request& request) {
  wire::Produce::Response response;
  response.set_partition(partition_);
  response.set_leader(state_.leader());
  std::optional<Record> record = Codec::decode<Record>(request.record());
  const bool acks_all = request.acks() == wire::ALL;
  if (!record || !leader_) return response;
  if (acks_all && !leader_->has_enough_replicas()) {
    env_.reached("event_log.not_enough_replicas");
    return response;
  }
  if (config_.max_in_flight > 1) response.set_sequence(record->stamp.sequence);
  const Record* stored = find_retried(record->stamp);
  if (stored != nullptr) {
    env_.reached("event_log.retry_recognised");
  } else if (!is_in_sequence(record->stamp, response)) {
    response.set_served(true);
    return response;
  } else if (request.has_condition() && !holds(request.condition(), record->key)) {
    stored = &append({.stamp = record->stamp, .kind = Record::Kind::kBarrier, .key = record->key});
  } else {
    stored = &append(*std::move(record));
  }
  response.set_offset(stored->offset);
  response.set_leader_epoch(stored->epoch);
  response.set_barrier(stored->kind == Record::Kind::kBarrier);
  const auto is_safe = [&] {
    return response.offset() < (acks_all ? high_watermark_ : leader_->flushed());
  };
  // The high watermark also advances because the ISR shrinks, perhaps below the minimum.
  response.set_served(wait_as_leader(leader_->epoch(), is_safe) && is_safe() &&
                      (!acks_all || leader_->has_enough_replicas()));
  return response;
}

const Record* Replica::find_retried(const Stamp& stamp) const {
  const std::span<const Offset> recent = leader_->recent_of(stamp.producer);
  for (const Offset offset : recent) {
    const Record* record = log().find(offset);
    if (record == nullptr || record->stamp != stamp) continue;
    return log().find(config_.rules.offset_of_retry(offset, recent.back()));
  }
  return nullptr;
}

// An operation may leave a gap before its first record, because earlier ones may have given up.
bool Replica::is_in_sequence(const Stamp& stamp, wire::Produce::Response& refusal) const {
  const std::span<const Offset> recent = leader_->recent_of(stamp.producer);
  const Record* last = recent.empty() ? nullptr : log().find(recent.back());
  Stamp next = last == nullptr ? Stamp() : last->stamp;
  ++next.sequence;
  const bool is_first = config_.max_in_flight == 1 || stamp.sequence % kMaxSendAll == 0;
  refusal.set_out_of_order(stamp < next);
  refusal.set_gap(stamp > next && !is_first && config_.rules.refuses_gaps());
  return !refusal.out_of_order() && !refusal.gap();
}

bool Replica::holds(const wire::Produce::Condition& condition, const std::string& key) const {
  const std::optional<Offset> last = leader_->last_of(key);
  const Record* current = last ? log().find(*last) : nullptr;
  if (current == nullptr || current->kind != Record::Kind::kPut) return !condition.has_value();
  return condition.has_value() && condition.value() == current->value;
}

const Record& Replica::append(Record record) {
  record.offset = log().end();
  record.epoch = leader_->epoch();
  const bool appended = broker_.logs.change(Logs::kAppend, Codec::encode(partition_, record));
  INVARIANT(appended, "the leader of epoch {} has a record of a later epoch", record.epoch);
  leader_->on_append(record);
  changed_.notify_all();
  return log().records.back();
}

// A new leader's high watermark may be behind its predecessor's, until it reaches the epoch's
// start. Consumers wait for that, so that the log does not seem to shrink.
wire::Fetch::Response Replica::handle(NodeId /*from*/, const wire::Fetch::Request& request) {
  wire::Fetch::Response response;
  response.set_partition(partition_);
  response.set_leader(state_.leader());
  if (!leader_ || high_watermark_ < leader_->epoch_start()) return response;
  const EpochEnd reader{.epoch = request.last_epoch(), .end = request.offset()};
  // A deposed leader lacks the later epochs, which does not mean that they were truncated.
  if (reader.epoch > leader_->epoch()) return response;
  response.set_served(true);
  if (reader.epoch != 0 && config_.rules.diverges(reader, log().end_of(reader.epoch))) {
    response.set_diverged(true);
  } else {
    const Offset limit = config_.rules.hides_uncommitted() ? high_watermark_ : log().end();
    const Offset first = request.skip_expired() ? std::max(reader.end, log_start()) : reader.end;
    response.set_log_start(log_start());
    response.set_more(add_batch(log().from(first), limit, config_.batch_records, response));
  }
  return response;
}

wire::ReplicaFetch::Response Replica::handle(NodeId from,
                                             const wire::ReplicaFetch::Request& request) {
  wire::ReplicaFetch::Response response;
  if (!leads_in(request.leader_epoch())) return response;
  const EpochEnd follower{.epoch = request.last_epoch(), .end = request.offset()};
  if (const EpochEnd own = log().end_of(follower.epoch); config_.rules.diverges(follower, own)) {
    response.mutable_diverging()->set_epoch(own.epoch);
    response.mutable_diverging()->set_end(own.end);
    response.set_served(true);
    return response;
  }
  leader_->on_fetch(from, follower.end, env_.now(), request.incarnation());
  advance_high_watermark();
  if (!wait_as_leader(request.leader_epoch(), [&] { return log().end() > follower.end; })) {
    return response;
  }
  add_batch(log().from(follower.end), log().end(), config_.batch_records, response);
  response.set_high_watermark(high_watermark_);
  response.set_log_start(log_start());
  response.set_served(true);
  return response;
}

// --- Following ---

void Replica::follow() {
  const NodeId leader{state_.leader()};
  wire::ReplicaFetch::Request request;
  request.set_partition(partition_);
  request.set_leader_epoch(state_.leader_epoch());
  if (config_.confirms_before_sync()) request.set_incarnation(number(env_.incarnation()));
  const auto follows = [&] {
    return state_.leader() == number(leader) && state_.leader_epoch() == request.leader_epoch();
  };
  if (config_.rules.truncates_to_high_watermark()) truncate(high_watermark_);
  while (follows()) {
    if (const uint64_t delay = env_.buggify(kSlowFollower, 6)) env_.sleep(6ms * (1 << delay));
    broker_.logs.await_stored();
    request.set_offset(log().end());
    request.set_last_epoch(log().last_epoch());
    const auto response =
        env_.call_adaptive<wire::ReplicaFetch>(leader, request, {.least = kFetchTimeout});
    if (!follows()) return;
    if (response && response->served()) {
      copy(*response);
    } else {
      changed_.wait_for(kFetchBackoff, [&] { return !follows(); });
    }
  }
}

// After a truncation the next fetch compares the logs again, so several epochs can go in turn.
void Replica::copy(const wire::ReplicaFetch::Response& response) {
  if (response.has_diverging()) {
    const wire::DivergingEpoch& leader = response.diverging();
    return truncate(std::min(leader.end(), log().end_of(leader.epoch()).end));
  }
  // The start is stored first, so that no crash leaves a gap above it.
  if (response.log_start() > log_start()) expire(response.log_start());
  const bool copies_expired = log().end() < log_start();
  for (const std::string& record : response.records()) {
    const bool appended = broker_.logs.change(Logs::kAppend, Codec::encode(partition_) + record);
    INVARIANT(appended, "a fetched record does not continue the follower's log");
  }
  if (copies_expired) expire(log_start());
  high_watermark_ = std::min(response.high_watermark(), log().end());
  compact();
}

void Replica::truncate(Offset first) {
  if (first >= std::max(log().end(), log_start())) return;
  broker_.logs.change(Logs::kTruncate, Codec::encode(partition_, first));
  high_watermark_ = std::min(high_watermark_, log().end());
  env_.reached("event_log.truncated");
}

// A long log waits until it has grown by a quarter, which keeps the total work linear.
void Replica::compact() {
  if (config_.compact_every == 0) return;
  if (high_watermark_ < compacted_ + std::max(config_.compact_every, retained_ / 4)) return;
  compacted_ = high_watermark_;
  const std::vector<Offset> obsolete = log().obsolete(high_watermark_, config_.rules);
  if (!obsolete.empty()) {
    broker_.logs.change(Logs::kCompact, Codec::encode(partition_, obsolete));
    env_.reached("event_log.compacted");
  }
  retained_ = log().records.size();
}

void Replica::expire(Offset start) {
  const std::vector<Offset> expired =
      log().expired(start, config_.rules.retains_producers() ? config_.max_in_flight : 0);
  if (start == log_start() && expired.empty()) return;
  broker_.logs.change(Logs::kExpire, Codec::encode(partition_, start, expired));
}

}  // namespace seedbed::event_log
