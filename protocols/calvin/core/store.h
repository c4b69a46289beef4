// Store: the keys of one partition, on one replica. It keeps as many versions of a key as are
// needed to tell the state behind the last epoch that is complete, while later ones are at work
// (section 5: a checkpoint is taken at a point of the log, and nobody stops for it).
//
//   Store store;
//   store.write(8, "x", "2");                  // epoch 8 is under way
//   store.read("x");                           // "2"
//   store.state(store.completed());            // epoch 7's: without it
//   store.complete(8);
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/calvin/core/flat_map.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/hash_map.h"

namespace seedbed::calvin {

// What a partition holds.
using Data = std::map<std::string, std::string>;

// A digest that does not depend on the order in which it was made: the sum over all keys.
uint64_t hash_of(const std::string& key, const Value& value);
uint64_t hash_of(const Data& data);

class Store {
 public:
  Store() = default;
  // As that state, which is the one behind `completed`.
  Store(Epoch completed, const Data& data);

  // What was written last.
  Value read(const std::string& key) const;
  // Writes of one key must come in the order of the log.
  void write(Epoch epoch, const std::string& key, const Value& value);
  // Those of the keys that begin so and have a value now.
  std::vector<std::pair<std::string, std::string>> beginning_with(std::string_view prefix) const;

  // All of that epoch is written; epochs are completed one after the other.
  void complete(Epoch epoch);
  Epoch completed() const { return completed_; }
  // Of the state behind the last complete epoch.
  uint64_t hash() const { return hash_; }
  // The state behind that epoch: the last complete one, or a later one.
  Data state(Epoch epoch) const;

  bool operator==(const Store&) const = default;

 private:
  struct Version {
    Epoch epoch = 0;
    Value value;
    bool operator==(const Version&) const = default;
  };
  using Versions = std::vector<Version>;  // oldest first

  static const Value& as_of(const Versions& versions, Epoch epoch);

  HashMap<std::string, Versions> keys_;
  std::set<std::string> names_;     // the same keys, in their order
  FlatMap<Epoch, KeySet> written_;  // in epochs that are not complete
  Epoch completed_ = 0;
  uint64_t hash_ = 0;
};

}  // namespace seedbed::calvin
