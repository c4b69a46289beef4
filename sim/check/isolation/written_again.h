// Handles objects that are written with their initial value. A read of that value saw either the
// initial state or a later write. The initial state therefore becomes a write too: an initial
// transaction precedes all others, and each later writer of such an object reads its marker.
//
//   Beginning beginning(&parts);
//   beginning.returns("x");                      // "x" is written with its initial value
//   beginning.come_after(entry, "x");            // for each transaction that writes "x"
//   beginning.add("0");                          // at the end
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/history/history.h"

namespace seedbed {

class Beginning {
 public:
  // Adds steps and entries to `parts`, which must outlive this object.
  explicit Beginning(HistoryParts* parts) : parts_(*parts) {}

  void returns(std::string name) { names_.insert(std::move(name)); }
  bool has(const std::string& name) const { return names_.count(name) > 0; }
  bool empty() const { return names_.empty(); }

  // Appends a read of the marker, if has(name). A transaction of unknown outcome reads nothing, and
  // gets a placeholder: the digests of stored certificates include it.
  void come_after(const Entry& entry, const std::string& name);
  // Inserts the initial transaction and shifts all event indices, unless empty().
  void add(std::string_view initial);

 private:
  HistoryParts& parts_;
  std::set<std::string> names_;
};

// True if the first transaction of `history` was inserted by Beginning::add().
bool has_beginning(const History& history);

// True of a Jepsen file without invocations. It has session order only, like the files of Plume or
// dbcop, but follows the conventions of Elle.
bool has_returns_only(const History& history);

// Adds an initial transaction for the registers that are written with the convention's initial
// value. Returns nullopt if there are none, or if the file comes from a tool that records only
// sessions: such tools attribute a read to the explicit write of its value.
std::optional<History> with_beginning(const History& transactions);

// For a file of such a tool: the same transactions without an initial value, in which a read that
// no write explains has found nothing. A model then attributes reads as isolation levels do.
// nullopt: it is another kind of history, or the initial value is never written.
std::optional<History> with_attributed_reads(const History& transactions);

}  // namespace seedbed
