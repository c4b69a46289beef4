#include "protocols/choreography/core/letters.h"

#include <algorithm>
#include <utility>

#include "sim/core/bytes.h"

namespace seedbed::choreography {
namespace {

void write(ByteWriter& out, const Letter& letter) {
  out.string(letter.to);
  out.string(letter.event.key);
  out.string(letter.event.body);
  out.u8(static_cast<uint8_t>(letter.state));
}

Letter read(ByteReader& in) {
  return {.to = in.string(),
          .event = {.key = in.string(), .body = in.string()},
          .state = static_cast<LetterState>(in.u8())};
}

}  // namespace

std::string encode(const std::vector<Letter>& letters) {
  ByteWriter out;
  out.u64(letters.size());
  for (const Letter& letter : letters) write(out, letter);
  return out.take();
}

std::string encode_number(uint64_t number) {
  ByteWriter out;
  out.u64(number);
  return out.take();
}

bool Letters::take(uint8_t type, std::string_view payload) {
  ByteReader in(payload);
  switch (type) {
    case kTaken:
      for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
        letters_.insert_or_assign(letters_.end(), ++last_, read(in));
      }
      break;
    case kDelivered: letters_.erase(in.u64()); break;
    case kDied: {
      const auto letter = letters_.find(in.u64());
      if (letter != letters_.end()) letter->second.state = LetterState::kDead;
      break;
    }
    case kRevived:
      for (auto& [number, letter] : letters_) {
        if (letter.state == LetterState::kDead) letter.state = LetterState::kByHand;
      }
      break;
    default: return false;
  }
  return in.finished();
}

bool Letters::has(const std::string& to, const std::string& key) const {
  return std::any_of(letters_.begin(), letters_.end(), [&](const auto& one) {
    return one.second.event.key == key && one.second.to == to;
  });
}

std::string Letters::bytes() const {
  ByteWriter out;
  out.u64(last_);
  out.u64(letters_.size());
  for (const auto& [number, letter] : letters_) {
    out.u64(number);
    write(out, letter);
  }
  return out.take();
}

bool Letters::restore(std::string_view bytes) {
  ByteReader in(bytes);
  Letters found;
  found.last_ = in.u64();
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    const uint64_t number = in.u64();
    found.letters_[number] = read(in);
  }
  if (!in.finished()) return false;
  *this = std::move(found);
  return true;
}

}  // namespace seedbed::choreography
