#include "protocols/two_phase_commit/records.h"

#include <algorithm>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::two_phase_commit {
namespace {

// The type of a record is the index of its alternative plus one of these.
constexpr uint8_t kFirstOfParticipant = 1;
constexpr uint8_t kFirstOfCoordinator = 3;

template <class Record>
JournalRecord encode_record(uint8_t first_type, const Record& record) {
  ByteWriter out;
  Codec::write_alternative(out, record);
  return {.type = static_cast<uint8_t>(first_type + record.index()), .bytes = out.take()};
}

template <class Record>
std::optional<Record> decode_record(uint8_t first_type, uint8_t type, std::string_view bytes) {
  ByteReader in(bytes);
  std::optional<Record> record(std::in_place);
  Codec::read_alternative(in, static_cast<uint8_t>(type - first_type), *record);
  if (!in.finished()) record.reset();
  return record;
}

// The image of the checkpoint, with the records after it applied.
template <class Image, class DecodeRecord>
std::optional<Image> replay(const JournalContents& contents,
                            std::optional<Image> (*decode_image)(std::string_view),
                            DecodeRecord decode) {
  auto image = contents.checkpoint.empty() ? Image() : decode_image(contents.checkpoint);
  for (const JournalRecord& bytes : contents.records) {
    const auto record = decode(bytes.type, bytes.bytes);
    if (!image || !record) return std::nullopt;
    image->take(*record);
  }
  return image;
}

// Writes the values of a map as a list. Each of them contains its key.
template <class Map>
void write_values(ByteWriter& out, const Map& map) {
  out.u32(static_cast<uint32_t>(map.size()));
  for (const auto& [key, value] : map) Codec::write(out, value);
}

}  // namespace

// --- A participant's ---

JournalRecord encode(const ParticipantRecord& record) {
  return encode_record(kFirstOfParticipant, record);
}

std::optional<ParticipantRecord> decode_participant_record(uint8_t type, std::string_view bytes) {
  return decode_record<ParticipantRecord>(kFirstOfParticipant, type, bytes);
}

Value ParticipantImage::value(std::string_view key) const {
  const auto place = data.find(key);
  if (place == data.end()) return std::nullopt;
  return place->second;
}

void ParticipantImage::put(const std::string& key, const Value& value) {
  if (value) {
    data.insert_or_assign(key, *value);
  } else {
    data.erase(key);
  }
}

void ParticipantImage::work(const TxnId& id, const std::string& key, Value after) {
  std::vector<Write>& writes = working[id];
  const auto known = std::find_if(writes.begin(), writes.end(),
                                  [&](const Write& write) { return write.key == key; });
  if (known != writes.end()) {
    known->after = after;
  } else {
    writes.push_back({.key = key, .before = value(key), .after = after});
  }
  put(key, after);
}

void ParticipantImage::undo(const std::vector<Write>& writes) {
  for (const Write& write : writes) put(write.key, write.before);
}

void ParticipantImage::take(const ParticipantRecord& record) {
  if (const auto* prepared = std::get_if<Prepared>(&record)) {
    for (const Write& write : prepared->writes) put(write.key, write.after);
    working.erase(prepared->age.id);
    in_doubt.insert_or_assign(prepared->age.id, *prepared);
    return;
  }
  const auto& decided = std::get<Decided>(record);
  const auto doubt = in_doubt.find(decided.id);
  if (doubt != in_doubt.end()) {
    if (!decided.committed) undo(doubt->second.writes);
    in_doubt.erase(doubt);
  }
  const auto work = working.find(decided.id);
  if (work != working.end()) {
    undo(work->second);
    working.erase(work);
  }
  if (!has_ended(decided.id)) outcomes.insert_or_assign(decided.id, decided);
}

bool ParticipantImage::has_ended(const TxnId& id) const {
  const auto last = ended.find(id.coordinator);
  return last != ended.end() && id <= last->second;
}

void ParticipantImage::forget_through(const TxnId& last) {
  TxnId& known = ended.try_emplace(last.coordinator, last).first->second;
  known = std::max(known, last);
  const TxnId first{.coordinator = last.coordinator, .incarnation = 0, .n = 0};
  outcomes.erase(outcomes.lower_bound(first), outcomes.upper_bound(last));
}

size_t ParticipantImage::undo_losers() {
  const size_t losers = working.size();
  for (const auto& [id, writes] : working) undo(writes);
  working.clear();
  return losers;
}

std::string encode(const ParticipantImage& image) {
  ByteWriter out;
  Codec::write(out, image.data, image.working);
  write_values(out, image.in_doubt);
  write_values(out, image.outcomes);
  write_values(out, image.ended);
  return out.take();
}

std::optional<ParticipantImage> decode_participant_image(std::string_view bytes) {
  ParticipantImage image;
  std::vector<Prepared> in_doubt;
  std::vector<Decided> outcomes;
  std::vector<TxnId> ended;
  if (!Codec::decode_into(bytes, image.data, image.working, in_doubt, outcomes, ended)) return {};
  for (Prepared& one : in_doubt) std::swap(image.in_doubt[one.age.id], one);
  for (const Decided& decided : outcomes) image.outcomes.insert_or_assign(decided.id, decided);
  for (const TxnId& last : ended) image.ended.insert_or_assign(last.coordinator, last);
  return image;
}

std::optional<ParticipantImage> decode_participant(const JournalContents& contents) {
  return replay(contents, decode_participant_image, decode_participant_record);
}

// --- A coordinator's ---

JournalRecord encode(const CoordinatorRecord& record) {
  return encode_record(kFirstOfCoordinator, record);
}

std::optional<CoordinatorRecord> decode_coordinator_record(uint8_t type, std::string_view bytes) {
  return decode_record<CoordinatorRecord>(kFirstOfCoordinator, type, bytes);
}

void CoordinatorImage::take(const CoordinatorRecord& record) {
  if (const auto* opened = std::get_if<Opened>(&record)) {
    incarnation = opened->incarnation;
  } else if (const auto* decision = std::get_if<Decision>(&record)) {
    committed.insert_or_assign(decision->id, decision->writers);
  } else {
    committed.erase(std::get<End>(record).id);
  }
}

std::string encode(const CoordinatorImage& image) { return Codec::encode(image); }

std::optional<CoordinatorImage> decode_coordinator_image(std::string_view bytes) {
  return Codec::decode<CoordinatorImage>(bytes);
}

std::optional<CoordinatorImage> decode_coordinator(const JournalContents& contents) {
  return replay(contents, decode_coordinator_image, decode_coordinator_record);
}

}  // namespace seedbed::two_phase_commit
