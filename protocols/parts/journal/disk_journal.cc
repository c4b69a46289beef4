#include "protocols/parts/journal/disk_journal.h"

#include <utility>

namespace seedbed::journal {

Result<JournalContents> DiskJournal::recover() {
  Result<storage::Recovered> found = wal_.recover();
  if (!found) return found.error();
  if (found->torn) env_.reached(probes_.torn);
  JournalContents contents;
  if (found->checkpoint) {
    env_.reached(probes_.from_checkpoint);
    contents.checkpoint = std::move(found->checkpoint->state);
  }
  for (storage::Record& record : found->records) {
    contents.records.push_back({.type = record.type, .bytes = std::move(record.payload)});
  }
  return contents;
}

Place DiskJournal::append(std::vector<JournalRecord> records) {
  for (const JournalRecord& record : records) batch_.add(record.type, record.bytes);
  return wal_.commit(batch_);
}

}  // namespace seedbed::journal
