#include "protocols/parts/machine/disk_journal.h"

#include <utility>

namespace seedbed::journal {

Result<JournalContents> DiskJournal::recover() {
  Result<storage::Recovered> found = wal_.recover();
  if (!found) return found.error();
  if (found->torn && probes_) env_.reached(probes_->torn);
  JournalContents contents;
  if (found->checkpoint) {
    if (probes_) env_.reached(probes_->from_checkpoint);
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

Place DiskJournal::append_one(uint8_t type, std::string_view bytes) {
  batch_.add(type, bytes);
  return wal_.commit(batch_);
}

}  // namespace seedbed::journal
