// Isolation levels by their definitions: a few transactions, and every order in which they can have
// been committed. Slow, and too simple to be wrong.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/isolation/isolation_level.h"
#include "sim/history/history.h"
#include "tests/random.h"

namespace seedbed {

// Transactions that each write a key at most once, and read no key behind that.
struct SmallHistory {
  static constexpr int kInitial = -1;

  struct Act {
    bool writes = false;
    int key = 0;
    int from = kInitial;  // of a read: whose write it found
  };
  struct Transaction {
    int client = 0;
    bool ok = true;  // false: its end is unknown
    int began = 0;
    int ended = 0;
    std::vector<Act> acts;

    bool writes(int key) const;
  };

  bool lists = false;
  int values = 0;  // if there are so few, several transactions write the same
  std::vector<Transaction> transactions;
  // Of lists: who appended to each key, in order.
  std::vector<std::vector<int>> appended;

  int value(int writer) const { return 100 + (values == 0 ? writer : writer % values); }
  History history() const;
  std::string text() const;
};

// Reads find anything that was written, so that some levels are kept, and others are not.
SmallHistory draw_small_history(Random* random, bool lists);

// Which levels some order explains.
std::array<bool, kIsolationLevels> kept_by_some_order(const SmallHistory& small);

// The same of registers with repeated values: whoever wrote what each read found. nullopt: there
// are too many ways.
std::optional<std::array<bool, kIsolationLevels>> kept_by_some_source(SmallHistory small);

}  // namespace seedbed
