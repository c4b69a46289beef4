// ReadsArePossible: a read returns only what some client wrote. Clients can verify no more than
// that, because they cannot know which updates have reached the replica that they read from.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/check/checker.h"

namespace seedbed::crdt {

// Evaluates reads.
class ReadsArePossible final : public Checker {
 public:
  // `at_most_once`: false if a request may take effect twice, as it can on a replica that has lost
  // its disk. Counts and typed characters then have no bound.
  explicit ReadsArePossible(bool at_most_once = true)
      : Checker("ReadsArePossible"), at_most_once_(at_most_once) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kInvoke, EventKind::kReturn);
  }
  void on_event(const TraceEvent& event) override;

 private:
  // The operations invoked on one object, including its fields.
  struct Asked {
    bool is_cart = false;
    bool is_text = false;
    std::map<char, int64_t> typed;  // for a text: how often each byte was inserted
    std::set<std::string, std::less<>> values;
    int64_t counted_up = 0;
    int64_t counted_down = 0;
  };

  // Both return why `found` cannot result from the operations `asked`, or "" if it can.
  std::string impossible(std::string_view found, const Asked& asked) const;
  std::string untyped(std::string_view found, const Asked& asked) const;

  bool at_most_once_;
  std::map<std::string, Asked, std::less<>> asked_;
  std::map<uint64_t, std::string> reads_;  // the object, by operation
};

}  // namespace seedbed::crdt
