// Decides isolation levels from their definitions, by trying every commit order
// of a few transactions. Slow, but simple enough to be an oracle.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/isolation/isolation_level.h"
#include "sim/history/history.h"
#include "tests/random.h"

namespace seedbed {

// Transactions that each write a key at most once, and do not read it afterwards.
struct SmallHistory {
  static constexpr int kInitial = -1;

  struct Act {
    bool writes = false;
    int key = 0;
    int from = kInitial;  // for a read: the writer that it observed
  };
  struct Transaction {
    int client = 0;
    bool ok = true;  // false: the outcome is unknown
    int began = 0;
    int ended = 0;
    std::vector<Act> acts;

    bool writes(int key) const;
  };

  bool lists = false;
  int values = 0;  // limits distinct values, so that writes repeat them
  std::vector<Transaction> transactions;
  // For lists: the transactions that appended to each key, in order.
  std::vector<std::vector<int>> appended;

  int value(int writer) const { return 100 + (values == 0 ? writer : writer % values); }
  History history() const;
  std::string text() const;
};

// A read may return any written value, so the history satisfies only some levels.
SmallHistory draw_small_history(Random* random, bool lists);

// The levels that some commit order satisfies.
std::array<bool, kIsolationLevels> kept_by_some_order(const SmallHistory& small);

// Like kept_by_some_order, for registers with repeated values: tries every possible
// writer for each read. Returns nullopt if there are too many combinations.
std::optional<std::array<bool, kIsolationLevels>> kept_by_some_source(SmallHistory small);

}  // namespace seedbed
