// Sets whose replicas never wait. They differ in what becomes of an element that one replica adds
// while another removes it:
//
//   GrowOnlySet     nothing can be removed
//   AddWinsSet      it stays: a removal takes away the additions that it has seen, and no other
//   RemoveWinsSet   it is gone: an addition takes back the removals that it has seen, and no other
//   TwoPhaseSet     it is gone for good: no addition takes a removal back, not even a later one
//
// Each is a view of a path in a store (store.h). What changes it returns a change for
// Store::make().
//
// Shapiro et al.: INRIA RR-7506, 2011, section 3.3; Bieniusa et al.: "An Optimized Conflict-free
// Replicated Set", 2012 (nothing is kept of what was removed).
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
  // Takes away all entries of those values, and puts one there, if there is one.
  Change replace(const std::vector<std::string>& values, std::optional<std::string> put) const;
  // Each once, sorted.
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
