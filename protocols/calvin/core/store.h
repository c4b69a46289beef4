// Store: the data of one partition on one replica. It keeps enough versions of each key to give the
// state after the last complete epoch while later epochs execute. A checkpoint can therefore
// capture a point of the log without pausing execution (section 5).
//
//   Store store;
//   store.write(8, "x", "2");                  // epoch 8 is in flight
//   store.read("x");                           // "2"
//   store.state(store.completed());            // the state after epoch 7, without that write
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

// The keys and values of a partition.
using Data = std::map<std::string, std::string>;

// The digest of one entry (0 if absent), and of a state: the sum over its entries, so it does not
// depend on the order of writes.
uint64_t hash_of(const std::string& key, const Value& value);
uint64_t hash_of(const Data& data);

class Store {
 public:
  Store() = default;
  // Starts with `data` as the state after epoch `completed`.
  Store(Epoch completed, const Data& data);

  // The latest value of `key`, including writes of incomplete epochs.
  Value read(const std::string& key) const;
  // Writes to one key must come in log order.
  void write(Epoch epoch, const std::string& key, const Value& value);
  // The keys that start with `prefix` and currently have a value, with their values.
  std::vector<std::pair<std::string, std::string>> beginning_with(std::string_view prefix) const;

  // Declares that all writes of `epoch` have been made. Epochs must be completed in sequence.
  void complete(Epoch epoch);
  Epoch completed() const { return completed_; }
  // The digest of the state after the last complete epoch.
  uint64_t hash() const { return hash_; }
  // The state after `epoch`, which must be completed() or later.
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
  std::set<std::string> names_;     // the keys of keys_, sorted
  FlatMap<Epoch, KeySet> written_;  // the keys written in each incomplete epoch
  Epoch completed_ = 0;
  uint64_t hash_ = 0;
};

}  // namespace seedbed::calvin
