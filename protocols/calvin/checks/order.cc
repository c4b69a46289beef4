#include "protocols/calvin/checks/order.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/core/scheduler.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"
#include "sim/core/hash.h"

namespace seedbed::calvin {

Order::Order(const Layout& layout)
    : layout_(layout),
      concerning_(layout.partitions()),
      interpreter_(layout.partitions()),
      hashes_(layout.partitions()) {
  for (uint32_t partition = 0; partition < layout.partitions(); ++partition) {
    logs_.push_back({.settled = raft::SettledLog(layout.members(Partition{partition})),
                     .last = 0,
                     .ahead = {}});
  }
}

void Order::follow(const TraceEvent& event) {
  if (!interests().contains(event.kind)) return;
  if (event.index <= seen_ && event.index != kNoEvent) return;
  seen_ = event.index;
  const Partition partition = layout_.partition_of(event.node);
  note_leader(event);
  raft::SettledLog& log = logs_[number(partition)].settled;
  log.follow(event);
  while (const auto command = log.next()) take(partition, *command, event);
  merge(event.time);
}

void Order::note_leader(const TraceEvent& event) {
  constexpr uint32_t kLeader = 3;  // raft::Role
  const auto* change = payload_as<raft::wire::RoleChanged>(event);
  if (event.kind != EventKind::kProbe || change == nullptr || change->role() != kLeader) return;
  const Partition partition = layout_.partition_of(event.node);
  const Epoch next = logs_[number(partition)].last + 1;
  leaders_.insert_or_assign({partition, next},
                            fact(event, fmt::format("becomes leader of term {}", change->term())));
}

const Fact* Order::leader(Partition partition, Epoch epoch) const {
  const auto later = leaders_.upper_bound({partition, epoch});
  if (later == leaders_.begin() || std::prev(later)->first.first != partition) return nullptr;
  return &std::prev(later)->second;
}

void Order::take(Partition partition, std::string_view command, const TraceEvent& event) {
  auto batch = decode_batch(command);
  if (!batch) return;
  Log& log = logs_[number(partition)];
  ++batches_;
  if (!batch->requests.empty())
    logged_.try_emplace(std::pair(partition, batch->epoch), fact(event, ""));
  const Epoch expected = std::exchange(log.last, batch->epoch) + 1;
  if (batch->epoch != expected && !misnumbered_) {
    misnumbered_ = {.partition = partition, .epoch = batch->epoch, .expected = expected};
  }
  for (const Request& request : batch->requests) {
    (void)answers_[{request.name.client, request.name.number}];
  }
  const uint64_t digest = batch->requests.empty() ? 0 : hash_bytes(command);
  log.ahead.push_back({.requests = std::move(batch->requests), .digest = digest});
}

void Order::merge(Time now) {
  const auto has_next = [](const Log& log) { return !log.ahead.empty(); };
  while (std::all_of(logs_.begin(), logs_.end(), has_next)) {
    ++through_;
    uint64_t sum = 0;
    for (uint32_t partition = 0; partition < logs_.size(); ++partition) {
      uint32_t index = 0;
      Ahead& batch = logs_[partition].ahead.front();
      sum += digest_added(Partition{partition}, batch.digest);
      for (Request& request : batch.requests) {
        execute({.epoch = through_, .partition = Partition{partition}, .index = index++},
                std::move(request));
      }
      logs_[partition].ahead.pop_front();
    }
    digests_.push_back(digest_of_order(digests_.back(), sum));
    merged_[now] = through_;
    for (uint32_t partition = 0; partition < logs_.size(); ++partition) {
      const uint64_t hash = interpreter_.hash(Partition{partition});
      if (hash != this->hash(through_, Partition{partition})) hashes_[partition][through_] = hash;
    }
  }
}

void Order::execute(const TxnId& id, Request request) {
  const bool restarts = request.name.restarts > 0;
  if (restarts && due_again_.erase(request.name) == 0) undue_.insert(id);
  Interpreter::End end = interpreter_.run(request);
  if (end.again) due_again_.insert(*end.again);
  const std::pair operation(request.name.client, request.name.number);
  if (end.answer) {
    done_.try_emplace(operation, id);
    answers_.at(operation).insert(*std::move(end.answer));
  }
  changes_.try_emplace(id, std::move(end.changes));
  for (uint32_t partition = 0; partition < layout_.partitions(); ++partition) {
    if (!takes_part(request, Partition{partition}, layout_.partitions())) continue;
    concerning_[partition][id.epoch].push_back(id);
  }
  transactions_.emplace(id, std::move(request));
}

const Request* Order::find(const TxnId& id) const {
  const auto place = transactions_.find(id);
  return place == transactions_.end() ? nullptr : &place->second;
}

const Values* Order::changes(const TxnId& id) const {
  const auto place = changes_.find(id);
  return place == changes_.end() ? nullptr : &place->second;
}

std::optional<TxnId> Order::done_at(uint32_t client, uint64_t operation) const {
  const auto place = done_.find({client, operation});
  return place == done_.end() ? std::nullopt : std::optional(place->second);
}

const std::vector<TxnId>& Order::of(Epoch epoch, Partition partition) const {
  static const std::vector<TxnId> none;
  const auto& epochs = concerning_[number(partition)];
  const auto place = epochs.find(epoch);
  return place == epochs.end() ? none : place->second;
}

std::optional<Epoch> Order::next_for(Partition partition, Epoch behind) const {
  const auto& epochs = concerning_[number(partition)];
  const auto next = epochs.upper_bound(behind);
  return next == epochs.end() ? std::nullopt : std::optional(next->first);
}

uint64_t Order::hash(Epoch epoch, Partition partition) const {
  const std::map<Epoch, uint64_t>& hashes = hashes_[number(partition)];
  const auto later = hashes.upper_bound(epoch);
  return later == hashes.begin() ? 0 : std::prev(later)->second;
}

std::optional<Time> Order::complete_at(Epoch epoch) const {
  for (const auto& [time, through] : merged_) {
    if (through >= epoch) return time;
  }
  return std::nullopt;
}

std::optional<Fact> Order::logged(const TxnId& id) const {
  const auto batch = logged_.find({id.partition, id.epoch});
  const Fact* by = leader(id.partition, id.epoch);
  if (batch == logged_.end() || by == nullptr) return std::nullopt;
  Fact fact = batch->second;
  fact.node = by->node;
  return fact;
}

Epoch Order::last_change(Partition partition, Time by) const {
  const auto later = merged_.upper_bound(by);
  if (later == merged_.begin()) return 0;
  const std::map<Epoch, uint64_t>& hashes = hashes_[number(partition)];
  const auto last = hashes.upper_bound(std::prev(later)->second);
  return last == hashes.begin() ? 0 : std::prev(last)->first;
}

}  // namespace seedbed::calvin
