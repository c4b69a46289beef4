// Objects that may come back to what they held at first. Whoever finds that value has either seen
// the beginning or a later write, so the beginning becomes a write as well: a transaction that
// precedes all others, and whose mark each later writer of such an object reads.
//
//   Beginning beginning(&parts);
//   beginning.returns("x");                      // "x" is written what it held at first
//   beginning.come_after(entry, "x");            // among the steps of each that writes "x"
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
  // What it adds, it adds to `parts`, which must outlive it.
  explicit Beginning(HistoryParts* parts) : parts_(*parts) {}

  void returns(std::string name) { names_.insert(std::move(name)); }
  bool has(const std::string& name) const { return names_.count(name) > 0; }
  bool empty() const { return names_.empty(); }

  // Appends a step, if the object comes back. A transaction of unknown outcome reads nothing, and
  // gets a placeholder: the digests of stored certificates include it.
  void come_after(const Entry& entry, const std::string& name);
  // Inserts the transaction, and moves all events, if there is such an object.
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

// Transactions on registers that are written what they hold at first, which the convention says.
// nullopt: there are none, or the file is of a tool that records sessions only: such tools take a
// value that was written for what was read.
std::optional<History> with_beginning(const History& transactions);

// For a file of such a tool: the same transactions without an initial value, in which a read that
// no write explains has found nothing. A model then attributes reads as isolation levels do.
// nullopt: it is another kind of history, or the initial value is never written.
std::optional<History> with_attributed_reads(const History& transactions);

}  // namespace seedbed
