// What a server reports for the checks Recovered and Retains. The description of a checkpoint is
// read from memory, not from the bytes that snapshot() writes.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/procedures/operation.h"
#include "protocols/calvin/server/server.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/world/shown_state.h"
#include "sim/world/state_fields.h"

namespace seedbed::calvin {
namespace {

// Many similar items as one field: a server keeps hundreds of batches and remote reads.
class ItemSummary {
 public:
  void add(Epoch epoch, uint64_t digest) {
    if (count_++ == 0) first_ = epoch;
    last_ = epoch;
    digest_ = mix(mix(digest_, epoch), digest);
  }

  std::string text() const {
    if (count_ == 0) return "none";
    return fmt::format("{} from epochs {} to {} (digest {:016x})", count_, first_, last_, digest_);
  }

 private:
  uint64_t count_ = 0;
  Epoch first_ = 0;
  Epoch last_ = 0;
  uint64_t digest_ = 0;
};

// Updates this server's row of transaction `id` with `fields`, the members of a JSON object.
void show_sequenced(Env& env, const TxnId& id, std::string_view fields) {
  show_state(env, fmt::format(R"({{"sequenced_transaction":"{}",{}}})", to_string(id), fields));
}

}  // namespace

void Server::describe_checkpoint(StateOrigin origin, std::string_view snapshot) const {
  env_.report_state(origin, [&](StateFields& fields) {
    // The end of the log does not determine a snapshot: execution lags by a varying number of
    // epochs, and the snapshot may be a leader's. The last digits tell such snapshots apart.
    constexpr uint64_t kVariants = 1'000'000;
    fields.at("checkpoint", log_.last() * kVariants + hash_bytes(snapshot) % kVariants);

    const Epoch completed = executor_.store().completed();
    fields.add("the last complete epoch", fmt::to_string(completed));
    fields.add("the digest of the order", fmt::format("{:016x}", executor_.order()));
    for (auto& [key, value] : executor_.store().state(completed)) {
      fields.add("row " + key, std::move(value));
    }
    ItemSummary reads;
    for (const auto& [id, bytes] : executor_.retained_reads()) {
      if (id.epoch <= completed) reads.add(id.epoch, hash_bytes(bytes));
    }
    fields.add("the set of retained remote reads", reads.text());

    fields.add("the last dropped epoch", fmt::to_string(log_.dropped()));
    ItemSummary batches;
    for (const auto& [epoch, batch] : log_.batches()) batches.add(epoch, batch.digest());
    fields.add("the set of retained batches", batches.text());
  });
}

void Server::report_retained() {
  wire::Retained retained;
  retained.set_completed(executor_.store().completed());
  retained.set_dropped(log_.dropped());
  const auto& reads = executor_.retained_reads();
  if (!reads.empty()) retained.set_oldest_reads(reads.begin()->first.epoch);
  env_.probe(retained);
}

void Server::show_locks() {
  constexpr size_t kMaxQueues = 12;
  constexpr size_t kMaxRequests = 6;
  const auto in_use = executor_.locks().queues_in_use();
  std::vector<std::string> queues;
  for (const auto& [key, queue] : in_use) {
    if (queues.size() == kMaxQueues) break;
    std::vector<std::string> requests;
    for (size_t i = 0; i < std::min(queue.size(), kMaxRequests); ++i) {
      requests.push_back(fmt::format(R"({{"id":"{}","writes":{},"granted":{}}})",
                                     to_string(queue[i].id), queue[i].writes, queue[i].granted));
    }
    queues.push_back(fmt::format(R"({{"key":{},"length":{},"requests":[{}]}})", shown_string(key),
                                 queue.size(), join_with(requests, ",")));
  }
  const std::string json = fmt::format(R"({{"partition":{},"locked_keys":{},"lock_queues":[{}]}})",
                                       number(self_), in_use.size(), join_with(queues, ","));
  if (std::exchange(shown_locks_, json) != json) show_state(env_, json);
}

void Server::show_entered(const EpochPart& epoch) {
  constexpr size_t kMaxOperationBytes = 120;
  for (const Sequenced& one : epoch.transactions) {
    if (!takes_part(one.request, self_, layout_.partitions())) continue;
    const std::string operation = to_string(decode_operation(one.request.procedure));
    show_sequenced(env_, one.id,
                   fmt::format(R"("operation":{},"phase":"queued","outcome":null)",
                               shown_string(operation, kMaxOperationBytes)));
  }
}

// A passive participant has finished as soon as it has its locks.
void Server::show_locked(const TxnId& id) {
  show_sequenced(env_, id,
                 executor_.is_running(id) ? R"("phase":"locked")" : R"("outcome":"read")");
}

void Server::show_executed(const TxnId& id, const Outcome& outcome) {
  show_sequenced(env_, id, outcome.restarts ? R"("outcome":"restart")" : R"("outcome":"done")");
}

}  // namespace seedbed::calvin
