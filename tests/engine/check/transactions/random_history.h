// Small random histories of transactions with everything that real files have: repeated values,
// reads of a transaction's own writes, failed and unknown transactions, and wrong reads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/history/history.h"
#include "tests/random.h"

namespace seedbed {

struct RandomHistory {
  struct Op {
    bool writes = false;
    size_t key = 0;
    int value = 0;           // of a write or an append
    std::vector<int> found;  // of a read: a list, or at most one value of a register
  };
  struct Transaction {
    uint32_t client = 0;
    Outcome outcome = Outcome::kOk;
    uint64_t began = 0;
    uint64_t ended = 0;
    std::vector<Op> ops;
  };

  std::vector<bool> is_list;              // of each key
  std::optional<int> initial;             // of all registers
  std::vector<Transaction> transactions;  // in the order in which they began

  History history() const;
  // In Jepsen's notation, for `seedbed check`.
  std::string edn() const;
};

RandomHistory draw_random_history(Random* random);

}  // namespace seedbed
