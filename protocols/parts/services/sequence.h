// Sequence: assigns numbers to the rows of a table that is read with a cursor. A transaction takes
// its number when it begins, and transactions overlap, so a smaller number may commit after a
// greater one. A reader whose cursor had passed that number would never see the row.
//
//   const uint64_t number = sequence.begin();
//   ...                                           // other transactions begin and commit
//   commit(transaction with number);
//   sequence.end(number);
//
//   read rows up to sequence.settled(), and store the cursor
//
// An aborted transaction leaves a permanent gap, so a reader cannot just wait for gaps to fill.
#pragma once

#include <cstdint>
#include <set>

namespace seedbed::services {

class Sequence {
 public:
  // `last`: the greatest number that may already have been read or committed.
  explicit Sequence(uint64_t last = 0) : last_(last) {}

  uint64_t begin() {
    open_.insert(++last_);
    return last_;
  }
  void end(uint64_t number) { open_.erase(number); }

  // The greatest number up to which no transaction is still open.
  uint64_t settled() const { return open_.empty() ? last_ : *open_.begin() - 1; }
  // The last number assigned.
  uint64_t last() const { return last_; }

 private:
  uint64_t last_;
  std::set<uint64_t> open_;  // numbers of the transactions that may still commit
};

}  // namespace seedbed::services
