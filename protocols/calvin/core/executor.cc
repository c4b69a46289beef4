// Invariants:
//   1. Transactions ask for locks in the order of the log, and have all of them when they read.
//   2. What a transaction has read stands until it is finished here.
//   3. An epoch is complete when all before it are, nothing of it is under way, and it is settled.
//   4. What others have read counts only if they had the same order.
#include "protocols/calvin/core/executor.h"

#include <algorithm>
#include <utility>

#include "protocols/calvin/core/fingerprint.h"

namespace seedbed::calvin {

Executor::Executor(ExecutorOptions options, Checkpoint checkpoint)
    : options_(options),
      locks_(options.rules),
      store_(checkpoint.epoch, checkpoint.data),
      order_(checkpoint.order),
      entered_(checkpoint.epoch),
      shared_(std::move(checkpoint.shared)) {}

// --- Phase 1 ---

void Executor::enter(EpochPart epoch) {
  for (Sequenced& one : epoch.transactions) begin(std::move(one), epoch.digest);
  orders_[epoch.epoch] = epoch.digest;
  entered_ = epoch.epoch;
  early_.erase(early_.begin(), early_.lower_bound({.epoch = entered_ + 1}));
}

void Executor::begin(Sequenced&& one, uint64_t order) {
  Participants participants = participants_of(one.request, options_.partitions);
  if (!participants.has(options_.self)) return;
  Running running{.request = std::move(one.request),
                  .order = order,
                  .participants = std::move(participants),
                  .reads = {},
                  .missing = {}};
  running.missing = running.participants.readers;
  running.missing.erase(options_.self);
  const Footprint& all = running.request.footprint;
  locks_.request(one.id, {.reads = keys_in(all.reads, options_.self, options_.partitions),
                          .writes = keys_in(all.writes, options_.self, options_.partitions)});
  running_.emplace_hint(running_.end(), one.id, std::move(running));
  const auto early = early_.find(one.id);
  if (early == early_.end()) return;
  for (auto& [from, reads] : early->second) receive(one.id, from, std::move(reads));
}

// --- Phases 2 and 3 ---

void Executor::read(const TxnId& id) {
  Running& running = running_.at(id);
  running.locked = true;
  effects_.locked.push_back(id);
  Values own = read_own(running.request.footprint.reads);
  std::set<Partition> others = running.participants.active;
  const bool active = others.erase(options_.self) > 0;
  if (!own.empty() && !others.empty()) {
    if (active) running.reads.insert(own.begin(), own.end());
    Reads reads{.order = running.order, .values = std::move(own)};
    shared_.insert_or_assign(shared_.end(), id, reads);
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
    if (id.epoch > entered_) early_[id].insert_or_assign(from, std::move(reads));
    return;
  }
  Running& running = place->second;
  if (running.order != reads.order || running.missing.erase(from) == 0) return;
  running.reads.merge(reads.values);
  if (running.missing.empty() && running.locked) effects_.ready.push_back(id);
}

std::vector<Executor::Missing> Executor::missing() const {
  constexpr size_t kMost = 20;
  std::vector<Missing> missing;
  for (const auto& [id, running] : running_) {
    for (const Partition from : running.missing) missing.push_back({.id = id, .from = from});
    if (missing.size() >= kMost) break;
  }
  return missing;
}

std::optional<Reads> Executor::shared(const TxnId& id) const {
  const auto place = shared_.find(id);
  if (place == shared_.end()) return std::nullopt;
  if (options_.rules.tells_what_was_read()) return place->second;
  Reads now{.order = place->second.order, .values = {}};
  for (const auto& [key, value] : place->second.values) now.values.emplace(key, store_.read(key));
  return now;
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
  for (;;) {
    const std::vector<TxnId> granted = locks_.take_granted();
    if (granted.empty()) break;
    for (const TxnId& id : granted) read(id);
  }
  complete_epochs();
  return std::exchange(effects_, {});
}

void Executor::complete_epochs() {
  while (store_.completed() < std::min(entered_, settled_)) {
    const Epoch epoch = store_.completed() + 1;
    if (!running_.empty() && running_.begin()->first.epoch <= epoch) return;
    store_.complete(epoch);
    order_ = orders_.extract(epoch).mapped();
    effects_.epochs.push_back({.epoch = epoch, .hash = store_.hash()});
  }
}

void Executor::forget_through(Epoch epoch) {
  shared_.erase(shared_.begin(), shared_.lower_bound({.epoch = epoch + 1}));
}

Checkpoint Executor::checkpoint() const {
  // What is shared of later epochs, is shared anew.
  const auto later = shared_.lower_bound({.epoch = store_.completed() + 1});
  return {.epoch = store_.completed(),
          .order = order_,
          .data = store_.state(options_.rules.epoch_of_checkpoint(store_.completed())),
          .shared = std::map<TxnId, Reads>(shared_.begin(), later)};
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
  for (const auto& [id, reads] : shared_) {
    print.add(id);
    print.add(reads.values);
  }
  return print.value();
}

std::string encode(const Checkpoint& checkpoint) {
  ByteWriter out;
  out.u64(checkpoint.epoch);
  out.u64(checkpoint.order);
  out.u32(static_cast<uint32_t>(checkpoint.data.size()));
  for (const auto& [key, value] : checkpoint.data) {
    out.string(key);
    out.string(value);
  }
  out.u32(static_cast<uint32_t>(checkpoint.shared.size()));
  for (const auto& [id, reads] : checkpoint.shared) {
    out.u64(id.epoch);
    out.u32(number(id.partition));
    out.u32(id.index);
    out.u64(reads.order);
    put(reads.values, out);
  }
  return out.take();
}

std::optional<Checkpoint> decode_checkpoint(std::string_view bytes) {
  ByteReader in(bytes);
  Checkpoint checkpoint{.epoch = in.u64(), .order = in.u64(), .data = {}, .shared = {}};
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    std::string key = in.string();
    checkpoint.data.insert_or_assign(std::move(key), in.string());
  }
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    TxnId id{.epoch = in.u64()};
    id.partition = Partition{in.u32()};
    id.index = in.u32();
    const uint64_t order = in.u64();
    checkpoint.shared.insert_or_assign(id, Reads{.order = order, .values = take_values(in)});
  }
  if (!in.finished()) return std::nullopt;
  return checkpoint;
}

}  // namespace seedbed::calvin
