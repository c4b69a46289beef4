// ReadsArePossible: a read finds nothing that nobody has asked for. That is all that a client can
// complain about: it cannot know what has reached the replica that it reads from.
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
  // Of an object with all that lies in it.
  struct Asked {
    bool is_cart = false;
    bool is_text = false;
    std::map<char, int64_t> typed;  // how often each byte, into a text
    std::set<std::string, std::less<>> values;
    int64_t counted_up = 0;
    int64_t counted_down = 0;
  };

  // What in the answer nobody can have asked for; empty: nothing.
  std::string impossible(std::string_view found, const Asked& asked) const;
  std::string untyped(std::string_view found, const Asked& asked) const;

  bool at_most_once_;
  std::map<std::string, Asked, std::less<>> asked_;
  std::map<uint64_t, std::string> reads_;  // the object, by operation
};

}  // namespace seedbed::crdt
