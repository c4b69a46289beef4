// Set CRDTs. They differ in what happens to an element that one replica adds while another removes
// it:
//
//   GrowOnlySet     nothing can be removed
//   AddWinsSet      it stays: a removal cancels only the additions that it has observed
//   RemoveWinsSet   it is removed: an addition cancels only the removals that it has observed
//   TwoPhaseSet     it is removed permanently: not even a later addition cancels a removal
//
// Each set is a view of one path in a store (store.h). A mutator returns a Change, which the caller
// passes to Store::make().
//
// Shapiro et al.: INRIA RR-7506, 2011, section 3.3; Bieniusa et al.: "An Optimized Conflict-free
// Replicated Set", 2012 (no tombstones).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

class SetView {
 public:
  SetView(const Store& store, std::string_view path)
      : path_(path), entries_(store.at(path)), rules_(store.rules()) {}

 protected:
  // Returns a change that removes all entries with one of `values`, and adds `put` if it is set.
  Change replace(const std::vector<std::string>& values, std::optional<std::string> put) const;
  // Returns the distinct values of the entries, sorted.
  std::vector<std::string> values() const;
  bool has(std::string_view value) const;
  const Rules& rules() const { return rules_; }

 private:
  std::string path_;
  const Entries& entries_;
  Rules rules_;
};

class GrowOnlySet : SetView {
 public:
  using SetView::SetView;
  std::vector<std::string> elements() const { return values(); }
  Change add(const std::string& element) const { return replace({element}, element); }
};

class AddWinsSet : SetView {
 public:
  using SetView::SetView;
  std::vector<std::string> elements() const { return values(); }
  Change add(const std::string& element) const { return replace({element}, element); }
  Change remove(const std::string& element) const { return replace({element}, std::nullopt); }
};

// An entry "+x" for each addition of x, and "-x" for each removal.
class RemoveWinsSet : protected SetView {
 public:
  using SetView::SetView;
  std::vector<std::string> elements() const;
  Change add(const std::string& element) const;
  Change remove(const std::string& element) const {
    return replace({"+" + element, "-" + element}, "-" + element);
  }
};

class TwoPhaseSet : RemoveWinsSet {
 public:
  using RemoveWinsSet::elements;
  using RemoveWinsSet::remove;
  using RemoveWinsSet::RemoveWinsSet;
  Change add(const std::string& element) const { return replace({"+" + element}, "+" + element); }
};

}  // namespace seedbed::crdt
