// ObjectHistory: the updates of one object, and which of them still matter to a replica that has
// seen a given version. TrueHistory applies the definition of a type to these live updates only, so
// a query takes time in proportion to the object's state and not to the length of the run.
//
// An update is obsolete once a visible update has made it permanently irrelevant: Baquero, Almeida,
// Shoker: "Pure Operation-Based Replicated Data Types", 2017 (causal redundancy).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/clocks/version_vector.h"

namespace seedbed::crdt {

struct Deed;

// True if `key` names a field of `outer`, at any depth.
bool lies_in(std::string_view key, std::string_view outer);
// Returns "set" for "map:ann/set:tags", and "counter" for an article of a cart.
std::string_view type_named_by(std::string_view key);

class ObjectHistory {
 public:
  using Deeds = std::vector<const Deed*>;

  // The object as of one version.
  struct Snapshot {
    clocks::VersionVector version;     // of each replica, its last update of this object
    Deeds live;                        // in order of creation
    std::optional<std::string> value;  // a cache for the caller
    size_t applied = 0;                // updates, obsolete ones included
    uint64_t last_use = 0;
  };

  // `deed` must stay in place until forget() is called with its dot.
  void add(const Deed& deed);
  // Removes an update that a crash has lost.
  void forget(const clocks::Dot& dot);

  // The updates in `seen` that are not in `known`, in order of creation.
  Deeds between(const clocks::VersionVector& known, const clocks::VersionVector& seen) const;
  // The result is valid until the next call of a function that is not const.
  Snapshot& at(const clocks::VersionVector& seen);

 private:
  void drop_snapshots_with(const clocks::Dot& dot);

  std::multimap<clocks::Dot, const Deed*> by_dot_;
  std::vector<Snapshot> snapshots_;  // the most recently used ones
  uint64_t uses_ = 0;
};

}  // namespace seedbed::crdt
