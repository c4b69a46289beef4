// Letters: the state of the bus, built from log records. A letter is the pending delivery of one
// event to one subscriber. It is removed when the subscriber acknowledges it. After repeated
// failures it becomes a dead letter, which waits for an operator (Hohpe and Woolf, "Enterprise
// Integration Patterns", 2003: dead letter channel).
//
//   letters.take(kTaken, encode(new_letters));
//   letters.take(kDelivered, encode_number(7));
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/machine/field_list.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/table.h"
#include "sim/core/bytes.h"

namespace seedbed::choreography {

enum class LetterState : uint8_t {
  kWaits = 1,  // to be delivered
  kDead,       // a dead letter: not delivered
  kByHand,     // to be delivered again, after an operator's fix
};
struct Letter {
  std::string to;
  services::Event event;
  LetterState state = LetterState::kWaits;

  bool operator==(const Letter&) const = default;
};
// A Letter that does not own its strings.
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
std::string encode(const std::vector<Letter>& letters);            // payload of kTaken
std::string encode_views(const std::vector<LetterView>& letters);  // payload of kTaken
std::string encode_number(uint64_t number);  // payload of kDelivered and kDied

// The letters in their checkpoint encoding, as the bus and the checks keep them. Views from all()
// are valid until the next change.
class PackedLetters {
 public:
  // Applies one log record. Returns false if it is malformed.
  bool take(uint8_t type, std::string_view payload);

  const services::Table<uint64_t, LetterView>& all() const { return letters_; }
  // True if the bus holds a delivery of the event `key` to the subscriber `to`.
  bool has(std::string_view to, std::string_view key) const;
  uint64_t last() const { return last_; }

  std::string bytes() const;
  bool restore(std::string_view bytes);

  services::FieldList fields() const;
  bool operator==(const PackedLetters&) const = default;

 private:
  void set_state(uint64_t number, LetterState state);

  services::Table<uint64_t, LetterView> letters_;
  uint64_t last_ = 0;  // the last number assigned
};

}  // namespace seedbed::choreography
