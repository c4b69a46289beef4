// KeysAsked: the keys that each round of work uses, by the requests that were sent for it.
//
//   asked.add(event.peer, *request);
//   for (const auto& [key, excludes] : asked.of({{machine, id}, round})) ...
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "protocols/two_phase_commit/convert.h"
#include "sim/core/hash_map.h"

namespace seedbed::two_phase_commit {

class KeysAsked {
 public:
  using Part = std::pair<NodeId, TxnId>;  // of a transaction, on a machine
  using Round = std::pair<Part, uint32_t>;
  struct Key {
    std::string name;
    bool excludes = false;  // it may be changed
  };

  void add(NodeId machine, const wire::Work::Request& work) {
    std::vector<Key>& keys = keys_[{{machine, from_wire(work.id())}, work.round()}];
    keys.reserve(static_cast<size_t>(work.steps_size()));
    for (const wire::Step& step : work.steps()) {
      auto key = std::partition_point(keys.begin(), keys.end(),
                                      [&](const Key& one) { return one.name < step.key(); });
      if (key == keys.end() || key->name != step.key()) key = keys.insert(key, {step.key()});
      key->excludes |= excludes(act_of(step));
    }
  }
  // Sorted by name, each once.
  const std::vector<Key>& of(const Round& round) { return keys_[round]; }

 private:
  HashMap<Round, std::vector<Key>> keys_;
};

}  // namespace seedbed::two_phase_commit
