// Counter CRDTs. The value is the sum of the increments of all replicas.
//
//   TotalCounter        cannot be reset, and keeps one sum for each replica
//   ResettableCounter   a reset cancels the increments it has observed, but not concurrent ones
//
// ResettableCounter keeps one entry per increment. With one sum per replica, an increment that is
// concurrent with a reset would restore the whole sum.
//
// Shapiro et al.: INRIA RR-7506, 2011, section 3.1. Bounded counters are in protocols/crdt_counter.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

class TotalCounter {
 public:
  TotalCounter(const Store& store, std::string_view path) : path_(path), entries_(store.at(path)) {}

  int64_t value() const;
  // `replica` must own the store. `amount` may be negative.
  Change add(int64_t amount, ReplicaId replica) const;

 private:
  std::string path_;
  const Entries& entries_;
};

class ResettableCounter {
 public:
  ResettableCounter(const Store& store, std::string_view path)
      : path_(path), entries_(store.at(path)), rules_(store.rules()) {}

  int64_t value() const;
  // `replica` must own the store. `amount` may be negative.
  Change add(int64_t amount, ReplicaId replica) const;
  Change reset() const;

 private:
  std::string path_;
  const Entries& entries_;
  Rules rules_;
};

}  // namespace seedbed::crdt
