#include "protocols/raft/checks/settled.h"

#include <algorithm>

#include "protocols/raft/server/convert.h"
#include "protocols/raft/server/wal.h"
#include "sim/check/payload.h"
#include "sim/core/check.h"

namespace seedbed::raft {

SettledLog::SettledLog(const std::vector<NodeId>& members) {
  for (const NodeId node : members) members_.emplace_back().node = node;
}

bool SettledLog::needs(Topic topic) { return is_about<wire::CommitAdvanced>(topic); }

void SettledLog::follow(const TraceEvent& event) {
  if (event.kind == EventKind::kProbe) {
    const auto* advance = payload_as<wire::CommitAdvanced>(event);
    if (advance != nullptr) commit(from_wire(advance->through()));
  }
  if (event.kind != EventKind::kDurable) return;
  const auto member = std::find_if(members_.begin(), members_.end(),
                                   [&](const Member& one) { return one.node == event.node; });
  if (member == members_.end()) return;
  member->log.follow(
      event, [&](const auto& checkpoint) { begin(*member, checkpoint); },
      [&](const auto& record) { take(*member, record.type, record.payload); });
}

// A member whose snapshot covers the entry counts as holding it.
void SettledLog::commit(EntryId through) {
  if (through.index <= settled_.index) return;
  const auto holds = [&](const Member& member) {
    const Record* record = member.find(through.index);
    return record != nullptr ? record->term == through.term : through.index <= member.base.index;
  };
  const auto holders = std::count_if(members_.begin(), members_.end(), holds);
  const bool quorum = static_cast<size_t>(holders) >= members_.size() / 2 + 1;
  if (quorum) settled_ = through;
}

void SettledLog::begin(Member& member, const std::optional<storage::CheckpointView>& bytes) {
  member.base = EntryId();
  member.entries.clear();
  const auto checkpoint = bytes ? decode_checkpoint(bytes->state) : std::nullopt;
  if (!checkpoint) return;
  member.base = checkpoint->base;
}

void SettledLog::take(Member& member, uint8_t type, std::string_view payload) {
  const std::optional<WalRecord> record = decode_record(type, payload);
  if (!record) return;
  if (const auto* truncate = std::get_if<WalTruncate>(&*record)) {
    const LogIndex from = std::max(truncate->from, member.base.index + 1);
    while (member.last() >= from) member.entries.pop_back();
  } else if (const auto* entry = std::get_if<WalEntry>(&*record)) {
    member.entries.push_back(
        {.term = entry->term, .kind = entry->kind, .data = std::string(entry->data)});
  }
}

const SettledLog::Record* SettledLog::Member::find(LogIndex index) const {
  if (index <= base.index || index > last()) return nullptr;
  return &entries[index - base.index - 1];
}

bool SettledLog::is_on_disk(NodeId node, LogIndex index) const {
  const auto member = std::find_if(members_.begin(), members_.end(),
                                   [&](const Member& one) { return one.node == node; });
  if (member == members_.end() || index > told_) return false;
  const Record* record = member->find(index);
  return record != nullptr ? record->term == terms_[index - 1] : index <= member->base.index;
}

// All logs that hold the last committed entry are identical up to it (Log Matching, section 3.5).
std::optional<std::string_view> SettledLog::next_view() {
  while (told_ < settled_.index) {
    const Record* record = nullptr;
    for (const Member& member : members_) {
      const Record* last = member.find(settled_.index);
      const bool holds = last != nullptr && last->term == settled_.term;
      if (holds && record == nullptr) record = member.find(told_ + 1);
    }
    // A member that has the entry may be about to rewrite it.
    if (record == nullptr) return std::nullopt;
    ++told_;
    terms_.push_back(record->term);
    if (record->kind == EntryKind::kCommand) return record->data;
  }
  return std::nullopt;
}

}  // namespace seedbed::raft
