// KeyPool: the keys of transactions and logs. A few are in use at a time, each twice as often as
// the one before. A key's writes have the values 1, 2, 3 and so on, and after the last of them a
// new key takes its place.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/maelstrom/harness/settings.h"
#include "sim/world/env.h"

namespace seedbed::maelstrom::harness {

class KeyPool {
 public:
  struct Access {
    uint64_t key = 0;
    std::optional<int64_t> written;  // none: a read
  };

  explicit KeyPool(const Settings& settings);
  // A read or a write, with equal odds.
  Access draw(Env& env);

 private:
  struct Slot {
    uint64_t key = 0;
    int64_t writes = 0;
  };

  std::vector<Slot> slots_;
  int64_t max_writes_;
  uint64_t next_key_ = 0;
};

}  // namespace seedbed::maelstrom::harness
