// Invariants:
// 1. The node's clock is at or above every timestamp that a replica has served. So a reading of the
//    clock summarizes the timestamp cache, at a lease transfer and at a split.
// 2. Nothing blocks between the check of the lease, the evaluation and the proposal. So commands
//    enter the log in the order of their closed timestamps.
#include "protocols/cockroach/server/replica.h"

#include <algorithm>
#include <utility>

#include "protocols/cockroach/server/intent_resolver.h"
#include "protocols/parts/ranges/convert.h"
#include "sim/core/codec.h"

namespace seedbed::cockroach {
namespace {

// Most intents go away by themselves within this time, and a push would be wasted.
constexpr Duration kPushDelay = 5ms;
// How long one round of a push waits in the TxnWaitQueue.
constexpr Duration kPushWait = 15ms;

constexpr Site kEvictsCache("cockroach.evicts_timestamp_cache", ChoiceClass::kFault);
constexpr Site kImpatientPush("cockroach.impatient_push", ChoiceClass::kFault);
constexpr Site kEagerRecovery("cockroach.eager_recovery", ChoiceClass::kFault);
constexpr Site kLosesPipelinedWrite("cockroach.loses_pipelined_write", ChoiceClass::kFault);

// A request may have to push a transaction on another range within this time.
Duration longest_visit(const Settings& settings) { return settings.attempt_timeout() * 4 / 5; }

bool is_in_range(const Request& request, const ranges::Descriptor& range) {
  const std::optional<mvcc::KeySpan> span = span_of(request);
  return range.contains(key_of(request)) && (!span || range.end.empty() || span->end <= range.end);
}

void count_push(Env& env, PushResult push) {
  if (push == PushResult::kExpired) env.reached("cockroach.pushed_expired");
  if (push == PushResult::kDeadlock) env.reached("cockroach.deadlock_broken");
  if (push == PushResult::kPriority) env.reached("cockroach.pushed_by_priority");
}

}  // namespace

Replica::Replica(Env& env, Node& node, const RangeState& initial, const ranges::Lease& first_lease,
                 StartChild start_child)
    : env_(env),
      node_(node),
      settings_(node.settings),
      start_child_(std::move(start_child)),
      inherited_lease_(first_lease.sequence),
      group_(env, group_options(initial.range(), first_lease), initial),
      changed_(env.scheduler()),
      cache_(settings_.rules),
      txn_wait_queue_(TxnWaitQueue::kLifetime + settings_.extra_time) {}

ranges::LeasedGroupOptions Replica::group_options(const ranges::Descriptor& range,
                                                  const ranges::Lease& first_lease) {
  const ranges::LeaseMutant mutant = settings_.rules.lease_ends()
                                         ? ranges::LeaseMutant::kNone
                                         : ranges::LeaseMutant::kServesAfterExpiry;
  ranges::LeasedGroupOptions options{.group = settings_.group,
                                     .rules = ranges::LeaseRules(settings_.lease, mutant),
                                     .first_lease = first_lease,
                                     .clock = nullptr,
                                     .acquired = [this] { on_lease_acquired(); },
                                     .applied = [this] { on_applied(); }};
  options.group.config.voters = settings_.layout.members_of(range.id);
  // The holder stops one maximum offset before the expiration: the stasis period.
  options.clock = [this] {
    const Timestamp now = node_.clock.now();
    return ranges::ClockBounds{.earliest = now, .latest = now + settings_.max_offset};
  };
  return options;
}

void Replica::start() {
  env_.serve<wire::Kv>([this](NodeId from, const wire::Kv::Request& request) {
    last_request_[from] = env_.now();
    return handle(request);
  });
  env_.spawn("queues", [this] { run_queues(); });
  group_.run();
}

void Replica::on_lease_acquired() {
  const ranges::Lease& lease = group_.lease();
  node_.clock.update(lease.start);
  const bool follows_split = inherited_lease_ > 0 && lease.sequence == inherited_lease_ + 1;
  if (settings_.rules.raises_low_water(follows_split)) cache_.raise_low_water(lease.start);
}

void Replica::on_applied() {
  if (const std::optional<Child>& child = state().child()) start_child_(*child);
  changed_.notify_all();
}

wire::Kv::Response Replica::handle(const wire::Kv::Request& request) {
  wire::Kv::Response answer;
  BatchResponse response{.error = KvError::kClockOffset};
  const std::optional<Batch> batch = Codec::decode<Batch>(request.batch());
  INVARIANT(batch.has_value(), "range {} was sent bytes that are no batch", state().range().id);
  if (node_.clock.update_and_check_max_offset(ranges::from_wire(request.clock()))) {
    node_.clock.update(batch->header.txn.write_timestamp);
    const ObservedTimestamps& known = batch->header.observed_timestamps;
    const auto observed = known.find(env_.self());
    Visit visit{.batch = *batch,
                .arrived = env_.now(),
                .observed = observed != known.end() ? observed->second : node_.clock.now()};
    if (request.has_first_sent()) {
      visit.ticket = {.first_sent = ranges::from_wire(request.first_sent()), .visit = ++visits_};
    }
    response = send(visit);
    dequeue(visit);
    response.observed_timestamps = {{env_.self(), visit.observed}};
    if (visit.leased_read) ranges::to_wire(*visit.leased_read, answer.mutable_leased_read());
  } else {
    node_.env.reached("cockroach.clock_offset_refused");
  }
  ranges::to_wire(node_.clock.now(), answer.mutable_clock());
  answer.set_result(Codec::encode(response));
  return answer;
}

BatchResponse Replica::send(Visit& visit) {
  const Batch& batch = visit.batch;
  const NodeTime deadline = visit.arrived + longest_visit(settings_);
  const auto is_here = [this](const Request& one) { return is_in_range(one, state().range()); };
  for (;;) {
    if (!std::all_of(batch.requests.begin(), batch.requests.end(), is_here)) {
      BatchResponse mismatch{.error = KvError::kRangeKeyMismatch};
      if (const std::optional<Child>& child = state().child())
        mismatch.redirect.range = child->range;
      return mismatch;
    }
    if (std::optional<BatchResponse> read = follower_read(batch)) return *std::move(read);
    if (!group_.serves(batch.header.txn.write_timestamp)) {
      // A leader is about to acquire or extend the lease.
      const bool leads = group_.presumed_leader() == env_.self();
      if (!leads || !await_change(deadline)) return not_leaseholder();
    } else if (latches_.blocks(batch)) {
      if (!await_change(deadline)) return {.error = KvError::kStillWaiting};
    } else if (std::optional<BatchResponse> response = execute(visit)) {
      return *std::move(response);
    }
  }
}

// Every write at or below the closed timestamp is in the state that carries it. So any replica can
// read there, without lease, latches or timestamp cache. Only the leaseholder handles an intent.
std::optional<BatchResponse> Replica::follower_read(const Batch& batch) {
  const Header& header = batch.header;
  const Timestamp frontier = std::max(header.read_timestamp, header.global_uncertainty_limit);
  if (frontier > state().closed_timestamp() ||
      !std::all_of(batch.requests.begin(), batch.requests.end(), is_read)) {
    return std::nullopt;
  }
  // A follower's clock says nothing about the leaseholder's writes.
  Evaluation result = evaluate_here(batch, header.global_uncertainty_limit);
  if (result.conflict) return std::nullopt;
  if (!group_.holds_lease()) node_.env.reached("cockroach.follower_read");
  return std::move(result.response);
}

std::optional<BatchResponse> Replica::execute(Visit& visit) {
  const Header& header = visit.batch.header;
  advance_closed_timestamp();
  if (env_.buggify(kEvictsCache)) cache_.raise_low_water(node_.clock.now());
  const Timestamp local_uncertainty_limit = settings_.rules.forwards_observation_to_lease()
                                                ? std::max(visit.observed, group_.lease().start)
                                                : visit.observed;
  Evaluation result = evaluate_here(visit.batch, local_uncertainty_limit);
  if (result.conflict) return handle_lock_conflict(visit, *result.conflict);
  if (!take_turn(visit, result.effects)) return retry_after_change(visit);
  count_push(node_.env, result.push);
  if (result.indeterminate_commit) {
    recover(*result.indeterminate_commit);
    return retry_after_change(visit);
  }
  const Request& first = visit.batch.requests.front();
  if (result.push == PushResult::kMustWait) {
    txn_wait_queue_.enqueue(header.txn.id, std::get<PushTxn>(first), env_.now());
    if (await_change(visit.arrived + kPushWait)) return std::nullopt;
  } else if (std::holds_alternative<QueryTxn>(first)) {
    result.response.dependents = txn_wait_queue_.dependents_of(header.txn.id, env_.now());
  }
  for (const CachedRead& read : result.reads) {
    cache_.add(read.key, read.timestamp, read.owner);
    visit.leased_read = read.timestamp;
  }
  for (const mvcc::KeySpan& span : result.read_spans) {
    cache_.add_span(span, header.read_timestamp, header.txn.id);
    visit.leased_read = header.read_timestamp;
  }
  BatchResponse response =
      result.effects.empty() ? std::move(result.response) : replicate(visit, std::move(result));
  if (response.record && response.record->is_finalized()) clean_up(*response.record);
  // Status recovery is safe at any time. Here it races with a restart of the transaction.
  const bool is_staging = response.record && response.record->status == TxnStatus::kStaging;
  if (is_staging && settings_.max_restarts > 0 && env_.buggify(kEagerRecovery)) {
    recover(*response.record);
  }
  return response;
}

Evaluation Replica::evaluate_here(const Batch& batch, Timestamp local_limit) {
  // Safety must not depend on whether a transaction that seems to have expired is dead.
  const bool is_impatient =
      std::holds_alternative<PushTxn>(batch.requests.front()) && env_.buggify(kImpatientPush);
  const Duration threshold = is_impatient ? Duration::zero() : settings_.txn_liveness_threshold();
  return evaluate(batch, {.state = state(),
                          .cache = cache_,
                          .now = node_.clock.now(),
                          .closed_timestamp = closed_,
                          .uncertainty = {.global_limit = batch.header.global_uncertainty_limit,
                                          .local_limit = local_limit},
                          .txn_liveness_threshold = threshold,
                          .rules = settings_.rules});
}

// Waits for the intent to go away, and then pushes its transaction. If that has ended or was moved
// out of the way, all its intents on this range are resolved.
std::optional<BatchResponse> Replica::handle_lock_conflict(const Visit& visit,
                                                           const LockConflict& conflict) {
  const TxnMeta& pusher = visit.batch.header.txn;
  const TxnMeta& pushee = conflict.holder;
  if (env_.now() > visit.arrived + longest_visit(settings_) / 2) {
    return BatchResponse{.error = KvError::kStillWaiting};
  }
  if (conflict.type == PushType::kAbort) enqueue(visit, conflict.key);
  const Timestamp push_to = node_.clock.now();  // read under the lease: see RangeState::resolve()
  const NodeTime push_at = env_.now() + (pusher.high_priority() ? 0ms : kPushDelay);
  while (await_change(push_at)) {
    if (state().intent_of(pushee.id, conflict.key) == nullptr) return std::nullopt;
  }
  const BatchResponse pushed = push_transaction(
      node_, pusher, {pushee.anchor, pushee, conflict.type, push_to, /*dependents=*/{}},
      visit.arrived + longest_visit(settings_));
  if (pushed.error == KvError::kTransactionAborted) return pushed;
  if (!pushed.record) return std::nullopt;
  const TxnRecord& record = *pushed.record;
  const bool has_moved = conflict.type == PushType::kTimestamp &&
                         record.status == TxnStatus::kPending &&
                         record.txn.write_timestamp >= push_to;
  if (!record.is_finalized() && !has_moved) return std::nullopt;

  Batch resolutions;
  resolutions.header.txn.set_epoch(record.txn.epoch());
  for (const auto& [key, intent] : state().intents()) {
    if (intent.txn.id != pushee.id) continue;
    resolutions.requests.emplace_back(ResolveIntent{
        key, pushee.id, record.status, has_moved ? push_to : record.txn.write_timestamp});
  }
  Visit own{.batch = resolutions, .arrived = visit.arrived, .observed = visit.observed};
  if (!resolutions.requests.empty()) send(own);
  return std::nullopt;
}

BatchResponse Replica::replicate(const Visit& visit, Evaluation result) {
  const bool is_pipelined = visit.batch.header.async_consensus;
  // As if the leader were deposed before it has replicated the command.
  if (is_pipelined && env_.buggify(kLosesPipelinedWrite)) return std::move(result.response);
  const Applied applied = propose(std::move(result.effects));
  if (applied == nullptr) return not_leaseholder();
  if (is_pipelined) return std::move(result.response);
  while (!applied->has_value()) {
    if (!await_change(visit.arrived + longest_visit(settings_)))
      return {.error = KvError::kStillWaiting};
  }
  return applied->value_or(false) ? std::move(result.response) : not_leaseholder();
}

// Returns null if the command was refused.
Replica::Applied Replica::propose(std::vector<Effect> effects) {
  const Command command{.closed_timestamp = closed_, .effects = std::move(effects)};
  std::optional<Future<bool>> future = group_.propose(Codec::encode(command));
  if (!future) return nullptr;
  auto applied = std::make_shared<std::optional<bool>>();
  future->then(
      [this, applied, spans = latches_.acquire(command.effects)](const Result<bool>& fate) {
        *applied = fate.ok();
        latches_.release(spans);
      });
  return applied;
}

void Replica::advance_closed_timestamp() {
  closed_ =
      std::max({closed_, state().closed_timestamp(), node_.clock.now() - settings_.closed_lag});
}

std::optional<BatchResponse> Replica::retry_after_change(const Visit& visit) {
  if (await_change(visit.arrived + longest_visit(settings_))) return std::nullopt;
  return BatchResponse{.error = KvError::kStillWaiting};
}

bool Replica::await_change(NodeTime deadline) {
  const NodeTime now = env_.now();
  if (now >= deadline) return false;
  changed_.wait_for(deadline - now);
  return true;
}

BatchResponse Replica::not_leaseholder() const {
  return {.error = KvError::kNotLeaseholder, .redirect = {.leaseholder = group_.presumed_leader()}};
}

}  // namespace seedbed::cockroach
