#include "protocols/parts/replicated/journal_machine.h"

#include <optional>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::journal {
namespace {

enum : uint8_t {
  kAppend = 1,
  kCheckpoint = 2,
};

}  // namespace

std::string encode_append(const std::vector<JournalRecord>& records) {
  return Codec::encode(kAppend, records);
}

std::string encode_checkpoint(Place place, std::string_view state) {
  return Codec::encode(kCheckpoint, place, state);
}

bool JournalMachine::apply(std::string_view command) {
  ByteReader in(command);
  const uint8_t kind = in.u8();
  if (kind == kAppend) {
    std::vector<JournalRecord> records;
    Codec::read(in, records);
    if (!in.finished()) return false;
    for (JournalRecord& record : records) contents_.records.push_back(std::move(record));
    return true;
  }
  const Place place = in.u64();
  std::string state = in.string();
  if (kind != kCheckpoint || !in.finished() || place < begin_ || place > end()) return false;
  const auto covered = static_cast<std::ptrdiff_t>(place - begin_);
  contents_.records.erase(contents_.records.begin(), contents_.records.begin() + covered);
  contents_.checkpoint = std::move(state);
  begin_ = place;
  return true;
}

std::string JournalMachine::snapshot() const { return Codec::encode(begin_, contents_); }

bool JournalMachine::restore(std::string_view bytes) {
  JournalMachine found;
  if (!Codec::decode_into(bytes, found.begin_, found.contents_)) return false;
  *this = std::move(found);
  return true;
}

}  // namespace seedbed::journal
