#include "protocols/calvin/server/server.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/procedures/operation.h"
#include "sim/core/bytes.h"
#include "sim/core/check.h"

namespace seedbed::calvin {
namespace {

// The least number of epochs between a checkpoint of `bytes` and the next one. Each checkpoint
// rewrites all rows and retained reads, so large ones at short intervals multiply the writes. The
// pause is bounded, because other partitions retain their data until the next checkpoint.
Epoch pause_after_checkpoint(size_t bytes) {
  constexpr size_t kSmallCheckpoint = 64 << 10;
  constexpr size_t kBytesPerEpoch = 4 << 10;
  constexpr Epoch kLongestPause = 90;
  return bytes <= kSmallCheckpoint ? 0 : std::min<Epoch>(bytes / kBytesPerEpoch, kLongestPause);
}

raft::GroupOptions group_of(const Env& env, const Layout& layout, raft::GroupOptions options) {
  options.config.voters = layout.members(layout.partition_of(env.self()));
  options.shows_timer = true;
  return options;
}

ExecutorOptions executor_options(const Env& env, const Layout& layout,
                                 const ServerOptions& options) {
  return {.self = layout.partition_of(env.self()),
          .partitions = layout.partitions(),
          .rules = options.rules};
}

}  // namespace

Server::Server(Env& env, Layout layout, ServerOptions options)
    : env_(env),
      layout_(std::move(layout)),
      options_(std::move(options)),
      self_(layout_.partition_of(env.self())),
      sequencer_({.patience = options_.patience, .rules = options_.rules}),
      log_(layout_.partitions()),
      scheduler_(layout_.partitions(), options_.rules),
      executor_(executor_options(env, layout_, options_)),
      retention_(layout_, self_, options_.keep),
      member_(env, group_of(env, layout_, options_.group), *this),
      requested_(env.scheduler()),
      answered_(env.scheduler()),
      batch_retries_(layout_.partitions()),
      read_retries_(layout_.partitions()),
      missed_(env.scheduler()) {}

void Server::start() {
  // Otherwise this server could not answer a duplicate request, or find pending restarts.
  const std::string record = again_key(0, self_);
  INVARIANT(partition_of(record, layout_.partitions()) == self_,
            "{} is pinned to partition {}, but is stored in another one", record, number(self_));
  if (number(env_.incarnation()) == 1) describe_checkpoint(StateOrigin::kRecovered, "");
  listen();
  env_.spawn("sequencer", [this] { run_sequencer(); });
  env_.spawn("ask", [this] { run_retries(); });
  member_.run();
}

void Server::operate(std::string_view order, NodeId about) {
  if (order == kTimeOut && about == env_.self()) member_.time_out();
}

// --- The partition's log ---

void Server::apply(const raft::Entry& command) {
  LoggedBatch batch;
  auto encoded = EncodedBatch::of(std::string_view(command.data), layout_.partitions(), &batch);
  INVARIANT(encoded.has_value(), "entry {} is not a batch", command.index);
  const Epoch epoch = batch.epoch;
  sequencer_.in_order(epoch, batch.requests);
  comparison_.told(batch.state);
  EpochPart own = encoded->own_part(std::move(batch), self_);
  INVARIANT(log_.append(epoch, *std::move(encoded)),
            "entry {} has the batch of epoch {}, behind that of {}", command.index, epoch,
            log_.last());
  scheduler_.add(self_, std::move(own));
  for (uint32_t other = 0; other < layout_.partitions(); ++other) {
    if (Partition{other} == self_) continue;
    send_batches(layout_.nearest(Partition{other}, env_.self(), 0), epoch, epoch);
  }
  advance();
}

bool Server::wants_snapshot() const { return log_.last() >= next_checkpoint_; }

// A snapshot has the state after the last complete epoch, and the retained batches, which include
// all later epochs. Execution does not pause for it.
std::string Server::snapshot() const {
  const EncodedCheckpoint checkpoint = executor_.encoded_checkpoint();
  wire::Checkpointed checkpointed;
  checkpointed.set_epoch(checkpoint.state.epoch);
  checkpointed.set_hash(checkpoint.state.hash);
  env_.probe(checkpointed);
  const std::string log = log_.encode();
  ByteWriter out;
  out.reserve(sizeof(Epoch) + 2 * sizeof(uint32_t) + checkpoint.bytes.size() + log.size());
  out.u64(checkpoint.state.epoch);
  out.string(checkpoint.bytes);
  out.string(log);
  describe_checkpoint(StateOrigin::kLive, out.bytes());
  return out.take();
}

bool Server::restore(std::string_view state) {
  ByteReader in(state);
  const Epoch epoch = in.u64();
  auto checkpoint = decode_checkpoint(in.string_view());
  const std::string_view log = in.string_view();
  if (!checkpoint || checkpoint->epoch != epoch || !in.finished()) return false;
  const bool is_recovery = log_.last() == 0 && executor_.store().completed() == 0;
  if (!log_.restore(log)) return false;
  env_.reached("calvin.recovered_from_checkpoint");
  install(*std::move(checkpoint));
  if (is_recovery) describe_checkpoint(StateOrigin::kRecovered, state);
  schedule_own_log();
  return true;
}

// The leader's log is longer than this server's, but its execution may be further behind. Storing
// its state would undo a checkpoint that this server has announced, and other partitions may
// already have dropped the epochs in between.
std::optional<std::string> Server::merge_snapshot(std::string_view received) {
  ByteReader in(received);
  if (in.u64() >= executor_.store().completed()) return std::nullopt;
  in.string_view();                                          // the leader's state
  if (!log_.restore(in.string_view())) return std::nullopt;  // restore() reports it
  return snapshot();
}

// Announces a durable checkpoint, so that other partitions may drop the data that it covers.
void Server::kept(std::string_view state) {
  next_checkpoint_ = log_.last() + pause_after_checkpoint(state.size());
  wire::HasCheckpoint message;
  message.set_epoch(ByteReader(state).u64());
  for (uint32_t other = 0; other < layout_.partitions(); ++other) {
    if (Partition{other} == self_) continue;
    for (const NodeId member : layout_.members(Partition{other})) env_.send(member, message);
  }
}

void Server::install(Checkpoint checkpoint) {
  if (checkpoint.epoch > executor_.store().completed()) {
    const Epoch epoch = checkpoint.epoch;
    const uint64_t order = checkpoint.order;
    executor_ = Executor(executor_options(env_, layout_, options_), std::move(checkpoint));
    scheduler_.begin_behind(epoch, order);
    sequencer_.done_through(epoch);
    recent_answers_.clear();
    comparison_.holds({.epoch = epoch, .hash = executor_.store().hash()});
    wire::Began began;
    began.set_epoch(epoch);
    began.set_hash(reported_ = executor_.store().hash());
    env_.probe(began);
  }
}

void Server::schedule_own_log() {
  for (Epoch epoch = scheduler_.settled() + 1; epoch <= log_.last(); ++epoch) {
    const EncodedBatch& encoded = log_.at(epoch);
    LoggedBatch batch =
        decode_batch(encoded.bytes()).value_or(LoggedBatch{.epoch = epoch, .requests = {}});
    sequencer_.in_order(epoch, batch.requests);
    scheduler_.add(self_, encoded.own_part(std::move(batch), self_));
  }
  advance();
}

// A new leader has applied the whole log, so it continues after the log's last epoch, regardless of
// what it proposed in earlier terms.
void Server::lead(raft::Term) {
  env_.reached("calvin.took_over");
  leads_ = true;
  opened_ = options_.rules.goes_on_behind(log_.last(), opened_);
  sequencer_.begin_again();
  requested_.notify_all();
}

// A deposed leader continues as a follower. The next leader sequences its pending requests.
bool Server::deposed(raft::Term) {
  env_.reached("calvin.stepped_down");
  leads_ = false;
  sequencer_.begin_again();
  requested_.notify_all();
  return true;
}

}  // namespace seedbed::calvin
