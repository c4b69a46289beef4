#include "protocols/choreography/core/packed_letters.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::choreography {

std::string encode(const std::vector<Letter>& letters) { return WideCodec::encode(letters); }

std::string encode_views(const std::vector<LetterView>& letters) {
  return WideCodec::encode(letters);
}

std::string encode_number(uint64_t number) { return WideCodec::encode(number); }

bool PackedLetters::take(uint8_t type, std::string_view payload) {
  ByteReader in(payload);
  switch (type) {
    case kTaken:
      for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
        letters_.put(++last_, LetterView::read(in));
      }
      break;
    case kDelivered: letters_.erase(in.u64()); break;
    case kDied: set_state(in.u64(), LetterState::kDead); break;
    case kRevived: {
      std::vector<uint64_t> dead;
      for (const auto& [number, letter] : letters_) {
        if (letter.state == LetterState::kDead) dead.push_back(number);
      }
      for (const uint64_t number : dead) set_state(number, LetterState::kByHand);
      break;
    }
    default: return false;
  }
  return in.finished();
}

void PackedLetters::set_state(uint64_t number, LetterState state) {
  const std::optional<LetterView> letter = letters_.find(number);
  if (!letter) return;
  const Letter kept = letter->copy();  // put() must not get views into its own table
  letters_.put(
      number,
      {.to = kept.to, .event = {.key = kept.event.key, .body = kept.event.body}, .state = state});
}

bool PackedLetters::has(std::string_view to, std::string_view key) const {
  for (const auto& [number, letter] : letters_) {
    if (letter.to.size() == to.size() && letter.event.key == key && letter.to == to) return true;
  }
  return false;
}

services::FieldList PackedLetters::fields() const {
  services::FieldList fields{{"the last letter", fmt::to_string(last_)}};
  for (const auto& [number, letter] : letters_) {
    const std::string name = fmt::format("letter {}", number);
    const bool waits = letter.state == LetterState::kWaits;
    const bool dead = letter.state == LetterState::kDead;
    fields.emplace_back(name, fmt::format("{} to {}", letter.event.key, letter.to));
    fields.emplace_back(name + " body", letter.event.body);
    fields.emplace_back(name + " state", waits ? "waiting" : dead ? "dead" : "revived");
  }
  return fields;
}

std::string PackedLetters::bytes() const {
  ByteWriter out;
  out.reserve(sizeof last_ + letters_.size_in_bytes());
  out.u64(last_);
  letters_.write(out);
  return out.take();
}

bool PackedLetters::restore(std::string_view bytes) {
  ByteReader in(bytes);
  PackedLetters found;
  found.last_ = in.u64();
  found.letters_ = decltype(letters_)::read(in);
  if (!in.finished()) return false;
  *this = std::move(found);
  return true;
}

}  // namespace seedbed::choreography
