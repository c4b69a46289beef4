// Letters: what the bus keeps, as a value that is made from records. Each event is a letter for
// everybody who listens. It goes when he has it on his disk, or is put aside when he fails with it
// again and again: a dead letter, which an operator sees.
//
//   letters.take(kTaken, encode(new_letters));
//   letters.take(kDelivered, encode_number(7));
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/services/field_list.h"
#include "protocols/services/store.h"
#include "protocols/services/table.h"
#include "sim/core/bytes.h"

namespace seedbed::choreography {

enum class LetterState : uint8_t {
  kWaits = 1,  // to be delivered
  kDead,       // nobody delivers it
  kByHand,     // an operator has seen to it that it can be taken now
};
struct Letter {
  std::string to;
  services::Event event;
  LetterState state = LetterState::kWaits;

  bool operator==(const Letter&) const = default;
};
// Its strings are kept by somebody else.
struct LetterView {
  std::string_view to;
  services::EventView event;
  LetterState state = LetterState::kWaits;

  Letter copy() const { return {.to = std::string(to), .event = event.copy(), .state = state}; }
  static LetterView read(ByteReader& in) {
    return {.to = in.string_view(),
            .event = services::EventView::read(in),
            .state = static_cast<LetterState>(in.u8())};
  }
  void write(ByteWriter& out) const {
    out.string(to);
    event.write(out);
    out.u8(static_cast<uint8_t>(state));
  }
};

enum LetterRecord : uint8_t { kTaken = 1, kDelivered, kDied, kRevived };
std::string encode(const std::vector<Letter>& letters);            // of kTaken
std::string encode_views(const std::vector<LetterView>& letters);  // the same
std::string encode_number(uint64_t number);                        // of kDelivered and kDied

// As the bus and the checks keep them: as the bytes of their checkpoint. What is found in all()
// lasts until they are changed.
class PackedLetters {
 public:
  // False if no bus has written the record.
  bool take(uint8_t type, std::string_view payload);

  const services::Table<uint64_t, LetterView>& all() const { return letters_; }
  // Whether there is one for him with that event.
  bool has(std::string_view to, std::string_view key) const;
  uint64_t last() const { return last_; }

  std::string bytes() const;
  bool restore(std::string_view bytes);

  services::FieldList fields() const;
  bool operator==(const PackedLetters&) const = default;

 private:
  void set_state(uint64_t number, LetterState state);

  services::Table<uint64_t, LetterView> letters_;
  uint64_t last_ = 0;  // number that was given
};

// The same, shown in a map.
class Letters {
 public:
  // False if no bus has written the record.
  bool take(uint8_t type, std::string_view payload);

  const std::map<uint64_t, Letter>& all() const { return letters_; }
  // Whether there is one for him with that event.
  bool has(const std::string& to, const std::string& key) const { return packed_.has(to, key); }
  uint64_t last() const { return packed_.last(); }

  std::string bytes() const { return packed_.bytes(); }
  bool restore(std::string_view bytes);

 private:
  PackedLetters packed_;
  std::map<uint64_t, Letter> letters_;  // a copy of its table
};

}  // namespace seedbed::choreography
