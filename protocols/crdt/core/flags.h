// Flag CRDTs, built as sets (sets.h) with one possible element. After a concurrent enable and
// disable, an EnableWinsFlag is on and a DisableWinsFlag is off.
#pragma once

#include <string_view>

#include "protocols/crdt/core/sets.h"

namespace seedbed::crdt {

template <class Set>
class Flag {
 public:
  Flag(const Store& store, std::string_view path) : set_(store, path) {}

  bool is_on() const { return !set_.elements().empty(); }
  Change enable() const { return set_.add("on"); }
  Change disable() const { return set_.remove("on"); }

 private:
  Set set_;
};

using EnableWinsFlag = Flag<AddWinsSet>;
using DisableWinsFlag = Flag<RemoveWinsSet>;

}  // namespace seedbed::crdt
