// The checks of Ledger on background work: retention, compaction and flushes.
#include <fmt/format.h>

#include <algorithm>

#include "protocols/event_log/checks/ledger.h"
#include "protocols/event_log/words.h"
#include "protocols/parts/storage/invariants_checkpoint.h"

namespace seedbed::event_log {

Offset Ledger::max_log_start(Partition partition) const {
  const Offset end = partitions_[partition].highest_watermark;
  return config_.retention == 0 ? 0 : end - std::min(end, config_.retention);
}

void Ledger::judge_log_start(const TraceEvent& event, Partition partition) {
  evaluated(kRetentionSafe);
  const Offset start = stored(event.node).start_of(partition);
  if (start <= max_log_start(partition)) return;
  violate(kRetentionSafe, event.index,
          fmt::format("n{} lets p{} expire below offset {}, although the high watermark is {} and "
                      "retention_records is {}",
                      number(event.node), partition, start,
                      partitions_[partition].highest_watermark, config_.retention),
          {fact(event, fmt::format("moves the start of p{} to offset {}", partition, start))},
          {.actual = fmt::format("log start offset {}", start),
           .expected = fmt::format("at most {}", max_log_start(partition))});
}

void Ledger::judge_maintenance(const TraceEvent& event) {
  evaluated(kLogsMaintained);
  const Time now = event.time - config_.flush_interval * 9 / 8;
  if (!has_settled(now) || now < last_change_ + idle_time()) return;
  const auto report = [&](NodeId replica, const std::string& flaw, std::string expected) {
    violate(kLogsMaintained, event.index, fmt::format("n{} is idle, but {}", number(replica), flaw),
            {{event.index, event.time, replica, "is idle"}},
            {.actual = flaw, .expected = std::move(expected)})
        .status = CheckStatus::kLiveness;
  };
  for (const auto& [server, disk] : disks_) {
    if (!config_.confirms_before_sync() || disk.state() == stored(server)) continue;
    report(
        server,
        "on its disk " + storage::field_difference(stored(server).fields(), disk.state().fields()),
        "every change is durable soon after flush_ms");
  }
  for (Partition partition = 0; partition < config_.partitions; ++partition) {
    for (const uint32_t replica : partitions_[partition].state.isr()) {
      const std::string flaw = overdue_removal(NodeId{replica}, partition);
      if (!flaw.empty()) report(NodeId{replica}, flaw, "a log within the bounds of its options");
    }
  }
}

std::string Ledger::overdue_removal(NodeId replica, Partition partition) const {
  const PartitionView& view = partitions_[partition];
  const Offset end = view.committed.log().end();
  const Offset start = stored(replica).start_of(partition);
  if (config_.retention > 0 && end > start + 2 * config_.retention) {
    return fmt::format("its p{} retains offsets {} to {}", partition, start, end - 1);
  }
  const Offset uncompacted = std::max<Offset>(config_.compact_every, end / 2);
  // After a loss, the next compaction waits until the log has regained its length.
  const bool compacts = config_.compact_every > 0 &&
                        (view.lost.empty() || end > view.lost.rbegin()->first + uncompacted);
  const std::vector<Record>& records = stored(replica, partition).records;
  std::map<NodeId, size_t> expired;
  std::set<NodeId> producers;
  std::set<std::string_view> keys;
  for (size_t i = records.size(); i-- > 1;) {
    const Record& record = records[i];
    if (record.epoch != records[i - 1].epoch) continue;
    if (record.offset < start && record.kind == Record::Kind::kEvent &&
        ++expired[record.stamp.producer] > config_.max_in_flight) {
      return fmt::format("its p{} still has the expired {}", partition, in_words(record));
    }
    if (!compacts || record.offset + uncompacted >= end) continue;
    const bool is_obsolete =
        record.is_state() ? !keys.insert(record.key).second : record.kind == Record::Kind::kBarrier;
    if (!producers.insert(record.stamp.producer).second && is_obsolete) {
      return fmt::format("its p{} still has the obsolete {}", partition, in_words(record));
    }
  }
  return "";
}

}  // namespace seedbed::event_log
