// Messages between servers: batches and remote reads within a replica, and retries for missing
// ones.
#include <algorithm>
#include <utility>

#include "protocols/calvin/convert.h"
#include "protocols/calvin/core/encoding.h"
#include "protocols/calvin/server/server.h"

namespace seedbed::calvin {
namespace {

constexpr Duration kRetryInterval = 25ms;
// After this many unanswered rounds, a request is repeated only once in this many rounds, because
// the receiver may be unreachable.
constexpr size_t kBackoffRounds = 4;

void to_wire(const EncodedBatch& batch, Partition reader, wire::Batches::Batch* message) {
  message->set_digest(batch.digest());
  batch.for_each(reader, [&](uint32_t index, std::string_view request) {
    wire::Batches::Transaction* transaction = message->add_transactions();
    transaction->set_index(index);
    transaction->set_request(request.data(), request.size());
  });
}

}  // namespace

void Server::listen() {
  env_.serve<wire::Submit>(
      [this](NodeId, const wire::Submit::Request& request) { return on_submit(request); });
  env_.serve<wire::Peek>([this](NodeId, const wire::Peek::Request& request) {
    wire::Peek::Response response;
    for (const std::string& key : request.keys()) {
      add_value(key, executor_.store().read(key), response.add_found());
    }
    return Result<wire::Peek::Response>(std::move(response));
  });
  env_.serve<wire::FetchCheckpoint>([this](NodeId, const wire::FetchCheckpoint::Request& request)
                                        -> Result<wire::FetchCheckpoint::Response> {
    if (executor_.store().completed() <= request.epoch()) return Error::kUnavailable;
    wire::FetchCheckpoint::Response response;
    response.set_checkpoint(executor_.encoded_checkpoint().bytes);
    return response;
  });
  env_.on<wire::HandIn>([this](NodeId, const wire::HandIn& message) {
    for (const std::string& bytes : message.requests()) {
      if (const auto request = decode_request(bytes)) sequencer_.add(env_.now(), *request);
    }
    requested_.notify_all();
  });
  env_.on<wire::Batches>([this](NodeId, const wire::Batches& message) { on_batches(message); });
  env_.on<wire::Reads>([this](NodeId, const wire::Reads& message) {
    executor_.receive(from_wire(message.id()), Partition{message.partition()},
                      {.order = message.order(), .values = values_in(message.values())});
    advance();
  });
  env_.on<wire::Overwrite>([this](NodeId, const wire::Overwrite& message) {
    executor_.overwrite(values_in(message.values()));
  });
  env_.on<wire::HasCheckpoint>([this](NodeId from, const wire::HasCheckpoint& message) {
    if (options_.rules.records_announcements()) retention_.has_checkpoint(from, message.epoch());
  });
  env_.on<wire::Ask>([this](NodeId from, const wire::Ask& message) { on_ask(from, message); });
  env_.on<wire::TooLate>([this](NodeId, const wire::TooLate&) {
    if (!std::exchange(fetching_, true)) env_.spawn("fetch", [this] { fetch_checkpoint(); });
  });
}

// --- Batches ---

void Server::send_batches(NodeId to, Epoch first, Epoch last) {
  wire::Batches message;
  message.set_partition(number(self_));
  message.set_first(first);
  const Partition reader = layout_.partition_of(to);
  for (Epoch epoch = first; epoch <= last; ++epoch) {
    to_wire(log_.at(epoch), reader, message.add_batches());
  }
  env_.send(to, std::move(message));
}

// Asynchronous replication (section 3.1): the leader's replica executes a batch without waiting for
// the other replicas.
void Server::execute_speculatively(std::string_view bytes) {
  LoggedBatch batch;
  const EncodedBatch encoded = *EncodedBatch::of(bytes, layout_.partitions(), &batch);
  for (uint32_t other = 0; other < layout_.partitions(); ++other) {
    const Partition reader{other};
    if (reader == self_) {
      scheduler_.add(self_, encoded.own_part(batch, self_), false);
      continue;
    }
    wire::Batches message;
    message.set_partition(number(self_));
    message.set_first(batch.epoch);
    message.set_unsettled(true);
    to_wire(encoded, reader, message.add_batches());
    env_.send(layout_.nearest(reader, env_.self(), 0), std::move(message));
  }
  advance();
}

void Server::on_batches(const wire::Batches& message) {
  const Partition from{message.partition()};
  Epoch epoch = message.first();
  for (const wire::Batches::Batch& batch : message.batches()) {
    EpochPart part{.epoch = epoch++, .transactions = {}, .digest = batch.digest()};
    part.transactions.reserve(static_cast<size_t>(batch.transactions_size()));
    for (const wire::Batches::Transaction& transaction : batch.transactions()) {
      auto request = decode_request(transaction.request());
      if (!request) return;
      const TxnId id{.epoch = part.epoch, .partition = from, .index = transaction.index()};
      part.transactions.push_back({.id = id, .request = *std::move(request)});
    }
    scheduler_.add(from, std::move(part), !message.unsettled());
  }
  if (leads_ && opened_ < scheduler_.latest()) requested_.notify_all();
  advance();
}

void Server::send_reads(NodeId to, const TxnId& id, const Reads& reads) {
  wire::Reads message;
  to_wire(id, message.mutable_id());
  message.set_partition(number(self_));
  message.set_order(reads.order);
  for (const auto& [key, value] : reads.values) add_value(key, value, message.add_values());
  env_.send(to, std::move(message));
}

void Server::broadcast_writes(const Values& writes) {
  wire::Overwrite message;
  for (const auto& [key, value] : writes) add_value(key, value, message.add_values());
  for (uint32_t partition = 0; partition < layout_.partitions(); ++partition) {
    for (const NodeId server : layout_.members(Partition{partition})) {
      if (server != env_.self()) env_.send(server, message);
    }
  }
}

// --- Missing batches and remote reads ---

void Server::on_ask(NodeId from, const wire::Ask& message) {
  const Epoch first = message.first();
  bool too_late = first != 0 && first <= log_.dropped();
  if (first > requested_epoch_) {
    requested_epoch_ = first;
    if (leads_ && opened_ < first && opened_ >= scheduler_.latest()) requested_.notify_all();
  }
  if (first > log_.dropped() && first <= log_.last()) {
    send_batches(from, first, std::min(log_.last(), first + options_.batches_per_reply - 1));
  }
  for (const wire::TxnId& wanted : message.reads()) {
    const TxnId id = from_wire(wanted);
    const std::optional<Reads> reads = executor_.shared(id);
    if (reads) send_reads(from, id, *reads);
    const bool is_dropped =
        id.epoch <= log_.dropped() || !options_.rules.refuses_only_dropped_reads();
    too_late = too_late || (!reads && is_dropped);
  }
  if (too_late) env_.send(from, wire::TooLate());
}

bool Server::waits_for_others() const {
  return scheduler_.settled() < scheduler_.latest() || executor_.is_busy();
}

void Server::run_retries() {
  for (;;) {
    while (!waits_for_others()) missed_.wait();
    env_.sleep(kRetryInterval);
    for (uint32_t other = 0; other < layout_.partitions(); ++other) {
      if (Partition{other} != self_) ask(Partition{other});
    }
    if (late_) advance();
  }
}

void Server::ask(Partition partition) {
  const Epoch first = scheduler_.first_missing(partition);
  const bool misses_batch = first <= scheduler_.latest();
  if (const auto turn = next_attempt(batch_retries_[number(partition)],
                                     misses_batch ? TxnId{.epoch = first} : TxnId())) {
    late_ = true;
    wire::Ask message;
    message.set_first(first);
    env_.send(layout_.nearest(partition, env_.self(), *turn), std::move(message));
  }
  std::vector<Executor::Missing> missing = executor_.missing();
  std::erase_if(missing, [&](const Executor::Missing& one) { return one.from != partition; });
  const TxnId oldest = missing.empty() ? TxnId() : missing.front().id;
  if (const auto turn = next_attempt(read_retries_[number(partition)], oldest)) {
    wire::Ask message;
    for (const Executor::Missing& one : missing) to_wire(one.id, message.add_reads());
    env_.send(layout_.nearest(partition, env_.self(), *turn), std::move(message));
  }
}

// Returns the attempt number for Layout::nearest() if a request is due in this round. An item is
// requested only if it was already missing in the previous round.
std::optional<size_t> Server::next_attempt(Retry& retry, const TxnId& oldest) {
  if (oldest == TxnId() || oldest != retry.oldest) {
    retry = {.oldest = oldest};
    return std::nullopt;
  }
  const size_t round = retry.rounds++;
  if (round >= kBackoffRounds && round % kBackoffRounds != 0) return std::nullopt;
  if (retry.turn > 0) env_.reached("calvin.asked_another_replica");
  return retry.turn++;
}

void Server::fetch_checkpoint() {
  constexpr Duration kFetchTime = 200ms;
  wire::FetchCheckpoint::Request request;
  request.set_epoch(executor_.store().completed());
  for (const NodeId member : layout_.members(self_)) {
    if (member == env_.self()) continue;
    const auto answer =
        env_.call_adaptive<wire::FetchCheckpoint>(member, request, {.least = kFetchTime});
    auto checkpoint = answer ? decode_checkpoint(answer->checkpoint()) : std::nullopt;
    if (!checkpoint) continue;
    env_.reached("calvin.caught_up_by_checkpoint");
    install(*std::move(checkpoint));
    schedule_own_log();
    break;
  }
  fetching_ = false;
}

}  // namespace seedbed::calvin
