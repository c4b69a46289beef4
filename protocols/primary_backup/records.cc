#include "protocols/primary_backup/records.h"

#include <utility>

#include "sim/core/codec.h"

namespace seedbed::primary_backup {
namespace {

enum RecordType : uint8_t { kEpoch = 1, kTruncate = 2, kEntry = 3, kInstall = 4 };

}  // namespace

// The last field of an entry or a state has no length: it reaches to the end of the record.
void add(storage::Batch& batch, const Record& record) {
  const auto write = [&](RecordType type, const auto& head, std::string_view rest = {}) {
    batch.add_with(type, [&](ByteWriter& out) {
      WideCodec::write(out, head);
      out.raw(rest);
    });
  };
  if (const auto* seen = std::get_if<EpochSeen>(&record)) write(kEpoch, *seen);
  if (const auto* truncated = std::get_if<Truncated>(&record)) write(kTruncate, *truncated);
  if (const auto* entry = std::get_if<LogEntry>(&record)) write(kEntry, entry->id, entry->command);
  if (const auto* state = std::get_if<Installed>(&record)) write(kInstall, state->id, state->data);
}

std::optional<Record> decode_record(uint8_t type, std::string_view payload) {
  if (type == kEpoch) return WideCodec::decode<EpochSeen>(payload);
  if (type == kTruncate) return WideCodec::decode<Truncated>(payload);
  ByteReader in(payload);
  EntryId id;
  WideCodec::read(in, id);
  if (in.ok() && type == kEntry) return LogEntry{id, std::string(in.rest())};
  if (in.ok() && type == kInstall) return Installed{id, std::string(in.rest())};
  return std::nullopt;
}

bool Image::take(Record record) {
  const Index last = applied.index + entries.size();
  if (const auto* seen = std::get_if<EpochSeen>(&record)) {
    if (seen->epoch < promised) return false;
    promised = seen->epoch;
  } else if (const auto* truncated = std::get_if<Truncated>(&record)) {
    if (truncated->from <= applied.index || truncated->from > last + 1) return false;
    entries.resize(truncated->from - applied.index - 1);
  } else if (auto* entry = std::get_if<LogEntry>(&record)) {
    if (entry->id.index != last + 1) return false;
    entries.push_back(std::move(*entry));
  } else {
    auto& installed = std::get<Installed>(record);
    applied = installed.id;
    data = std::move(installed.data);
    entries.clear();
  }
  return true;
}

std::string encode(const Image& image) { return WideCodec::encode(image); }

std::optional<Image> decode_image(std::string_view bytes) {
  std::optional<Image> image = WideCodec::decode<Image>(bytes);
  if (!image) return image;
  // An entry that is applied is in the data already.
  std::erase_if(image->entries,
                [&](const LogEntry& entry) { return entry.id.index <= image->applied.index; });
  return image;
}

}  // namespace seedbed::primary_backup
