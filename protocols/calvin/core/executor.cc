// Invariants:
//   1. Transactions request locks in log order, and hold all of them when they read.
//   2. The local values that an active transaction has read do not change until it finishes.
//   3. An epoch completes once it is committed, its transactions have finished, and all earlier
//      epochs are complete.
//   4. Remote reads are accepted only from a sender with the same digest of the order.
#include "protocols/calvin/core/executor.h"

#include <algorithm>
#include <span>
#include <utility>

#include "protocols/calvin/core/fingerprint.h"
#include "sim/core/check.h"
#include "sim/core/codec.h"

namespace seedbed::calvin {
namespace {

// `shared` is the encoding of a transaction's id and its reads.
Reads reads_in(std::string_view shared) {
  TxnId id;
  Reads reads;
  CHECK(Codec::decode_into(shared, id, reads));
  return reads;
}

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is released
Executor::Executor(ExecutorOptions options, Checkpoint checkpoint)
    : options_(options),
      locks_(options.rules),
      store_(checkpoint.epoch, checkpoint.data),
      order_(checkpoint.order),
      entered_(checkpoint.epoch) {
  for (const auto& [id, reads] : checkpoint.shared) shared_[id] = Codec::encode(id, reads);
}

// --- Phase 1 ---

void Executor::enter(EpochPart epoch) {
  for (Sequenced& one : epoch.transactions) begin(std::move(one), epoch.digest);
  orders_[epoch.epoch] = epoch.digest;
  entered_ = epoch.epoch;
  early_.erase_before(early_.lower_bound({{.epoch = entered_ + 1}, Partition{0}}));
}

void Executor::begin(Sequenced&& one, uint64_t order) {
  Participants participants = participants_of(one.request, options_.partitions);
  if (!participants.has(options_.self)) return;
  Running& running = running_.try_emplace(running_.end(), one.id)->second;
  running.request = std::move(one.request);
  running.order = order;
  running.participants = std::move(participants);
  for (const Partition reader : running.participants.readers) {
    if (reader != options_.self) running.missing.insert(reader);
  }
  locks_.request(one.id, running.request.footprint, options_.self, options_.partitions);
  for (const auto* early = early_.lower_bound({one.id, Partition{0}});
       early != early_.end() && early->first.first == one.id; ++early) {
    receive(one.id, early->first.second, early->second);
  }
}

// --- Phases 2 and 3 ---

void Executor::read(const TxnId& id) {
  Running& running = running_.at(id);
  running.locked = true;
  effects_.locked.push_back(id);
  Values own = read_own(running.request.footprint.reads);
  const bool active = running.participants.active.contains(options_.self);
  if (!own.empty() && running.participants.active.size() > (active ? 1 : 0)) {
    if (active) running.reads.insert(own.begin(), own.end());
    std::set<Partition> others = running.participants.active;
    others.erase(options_.self);
    Reads reads{.order = running.order, .values = std::move(own)};
    shared_[id] = Codec::encode(id, reads);
    effects_.shares.push_back({.id = id, .to = std::move(others), .reads = std::move(reads)});
  } else {
    running.reads.merge(own);
  }
  if (!active) {
    running_.erase(id);
    locks_.release(id);
  } else if (running.missing.empty()) {
    effects_.ready.push_back(id);
  }
}

Values Executor::read_own(const KeySet& keys) const {
  Values values;
  for (const std::string& key : keys) {
    if (partition_of(key, options_.partitions) != options_.self) continue;
    values.emplace_hint(values.end(), key, store_.read(key));
  }
  return values;
}

// --- Phase 4 ---

void Executor::receive(const TxnId& id, Partition from, Reads reads) {
  const auto place = running_.find(id);
  if (place == running_.end()) {
    if (id.epoch > entered_) early_[{id, from}] = std::move(reads);
    return;
  }
  Running& running = place->second;
  if (running.order != reads.order || running.missing.erase(from) == 0) return;
  running.reads.merge(reads.values);
  if (running.missing.empty() && running.locked) effects_.ready.push_back(id);
}

std::vector<Executor::Missing> Executor::missing() const {
  constexpr size_t kMaxMissing = 20;
  std::vector<Missing> missing;
  for (const auto& [id, running] : running_) {
    for (const Partition from : running.missing) missing.push_back({.id = id, .from = from});
    if (missing.size() >= kMaxMissing) break;
  }
  return missing;
}

std::optional<Reads> Executor::shared(const TxnId& id) const {
  const auto* place = shared_.find(id);
  if (place == shared_.end()) return std::nullopt;
  Reads reads = reads_in(place->second);
  if (options_.rules.tells_what_was_read()) return reads;
  for (auto& [key, value] : reads.values) value = store_.read(key);
  return reads;
}

// --- Phase 5 ---

void Executor::finish(const TxnId& id, const Values& writes) {
  const auto place = running_.find(id);
  if (place == running_.end()) return;
  const bool at_home = place->second.request.home == options_.self;
  write(options_.rules.epoch_of_write(id.epoch, at_home), writes);
  running_.erase(place);
  locks_.release(id);
}

void Executor::write(Epoch epoch, const Values& writes) {
  for (const auto& [key, value] : writes) {
    const bool own = partition_of(key, options_.partitions) == options_.self;
    if (own) store_.write(epoch, key, value);
  }
}

void Executor::overwrite(const Values& writes) { write(store_.completed() + 1, writes); }

// --- Effects and epochs ---

Effects Executor::take_effects() {
  Effects effects;
  take_effects(&effects);
  return effects;
}

bool Executor::take_effects(Effects* effects) {
  while (const auto granted = locks_.take_next_granted()) read(*granted);
  complete_epochs();
  effects->locked.clear();
  effects->shares.clear();
  effects->ready.clear();
  effects->epochs.clear();
  // `shares` needs no test: it is empty whenever `locked` is.
  if (effects_.locked.empty() && effects_.ready.empty() && effects_.epochs.empty()) return false;
  std::swap(*effects, effects_);
  return true;
}

void Executor::complete_epochs() {
  while (store_.completed() < std::min(entered_, settled_)) {
    const Epoch epoch = store_.completed() + 1;
    if (!running_.empty() && running_.begin()->first.epoch <= epoch) return;
    store_.complete(epoch);
    order_ = orders_.at(epoch);
    orders_.erase_before(orders_.lower_bound(epoch + 1));
    effects_.epochs.push_back({.epoch = epoch, .hash = store_.hash()});
  }
}

void Executor::forget_through(Epoch epoch) {
  shared_.erase_before(shared_.lower_bound({.epoch = epoch + 1}));
}

Checkpoint Executor::checkpoint() const { return *decode_checkpoint(encoded_checkpoint().bytes); }

EncodedCheckpoint Executor::encoded_checkpoint() const {
  const Epoch epoch = store_.completed();
  const Data data = store_.state(options_.rules.epoch_of_checkpoint(epoch));
  ByteWriter out;
  Codec::write(out, epoch, order_, data);
  // Remote reads of later epochs are left out, because recovery executes those epochs again.
  const Epoch through = options_.rules.checkpoints_remote_reads() ? epoch : 0;
  const std::span kept(shared_.begin(), shared_.lower_bound({.epoch = through + 1}));
  out.u32(static_cast<uint32_t>(kept.size()));
  size_t size = 0;
  for (const auto& [id, bytes] : kept) size += bytes.size();
  out.reserve(size);
  for (const auto& [id, bytes] : kept) out.raw(bytes);
  return {.state = {.epoch = epoch, .hash = hash_of(data)}, .bytes = out.take()};
}

uint64_t Executor::fingerprint() const {
  Fingerprint print;
  print.add(locks_.fingerprint());
  print.add(store_.hash());
  print.add(entered_);
  for (const auto& [id, running] : running_) {
    print.add(Sequenced{.id = id, .request = running.request});
    print.add(running.order);
    print.add(running.reads);
    for (const Partition from : running.missing) print.add(number(from));
  }
  for (const auto& [id, bytes] : shared_) {
    print.add(id);
    print.add(reads_in(bytes).values);
  }
  return print.value();
}

std::string encode(const Checkpoint& checkpoint) { return Codec::encode(checkpoint); }

std::optional<Checkpoint> decode_checkpoint(std::string_view bytes) {
  return Codec::decode<Checkpoint>(bytes);
}

}  // namespace seedbed::calvin
