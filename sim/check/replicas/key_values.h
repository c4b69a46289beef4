// KeyValueLog: the values that one replica has reported for its keys, now and in its recent views.
// CoherenceChecker uses two of them to name the key in which two states differ.
//
//   KeyValueLog first, second;
//   const uint64_t then = first.add({{"k1", "5"}}, false);
//   const uint64_t now = second.add({{"k1", "6"}}, false);
//   differing_key(*first.at(then), *second.at(now));      // k1, "5", "6"
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace seedbed {

struct KeyValue {
  std::string key;
  std::string value;  // as a report prints it: "\"c7.31\"", "3", "nothing"
};

class KeyValueLog {
 public:
  using Values = std::map<std::string, std::string, std::less<>>;

  // Records the changes of one view, and returns the position after them. With `replaces_all`,
  // the keys that are not in `changed` are forgotten.
  uint64_t add(const std::vector<KeyValue>& changed, bool replaces_all);
  // The values at a position that add() returned. Nothing if that position is too old.
  std::optional<Values> at(uint64_t position) const;

 private:
  struct Undo {
    std::string key;
    std::optional<std::string> value;  // before the change; nothing: the key had none
  };

  Values values_;
  std::deque<Undo> undo_;  // of the latest changes, oldest first
  uint64_t position_ = 0;  // the number of changes so far
};

struct DifferingKey {
  std::string key;
  std::optional<std::string> first;  // nothing: that side has no value for the key
  std::optional<std::string> second;
};

// Prefers a key for which both sides have a value. Nothing if the two are equal.
std::optional<DifferingKey> differing_key(const KeyValueLog::Values& first,
                                          const KeyValueLog::Values& second);

}  // namespace seedbed
