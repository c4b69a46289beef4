#include "protocols/parts/storage/written.h"

#include <fmt/format.h>

#include <optional>

#include "protocols/parts/storage/format.h"

namespace seedbed::storage {
namespace {

constexpr size_t kMostShown = 4;

}  // namespace

std::string written(
    const TraceEvent& event,
    const std::function<std::string(uint8_t type, std::string_view payload)>& in_words) {
  std::string text;
  size_t count = 0;
  uint64_t at = read_segment_header(event.bytes) ? kSegmentHeaderSize : 0;
  while (const std::optional<BatchView> batch = read_batch(event.bytes, at)) {
    at += batch->size;
    RecordReader records(*batch);
    while (const std::optional<RecordView> record = records.next()) {
      const std::string words = in_words(record->type, record->payload);
      if (words.empty() || ++count > kMostShown) continue;
      text += (text.empty() ? "" : "; ") + words;
    }
  }
  if (count > kMostShown) text += fmt::format(" and {} more", count - kMostShown);
  return text;
}

}  // namespace seedbed::storage
