// OrderRepair: repairs a nearly valid order of moments. Ordering transactions by return time is
// usually almost right, so only the pairs of writes that conflict become choices of the search.
//
//   OrderRepair repair(keys, rule, rank, arcs);
//   repair.run(1'000'000);         // kFound: repair.rank() explains what was read
//
// For keys without open reads.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/choice_search.h"
#include "sim/check/isolation/moments.h"
#include "sim/check/isolation/written_keys.h"

namespace seedbed {

class OrderRepair {
 public:
  // `rank` is a topological order of `arcs`. `keys` and `rule` must outlive this object.
  OrderRepair(const std::vector<WrittenKey>& keys, const MomentRule& rule,
              const std::vector<uint32_t>& rank, const std::vector<Arc>& arcs)
      : keys_(keys), rule_(rule), search_(rank, arcs, {}) {}

  ChoiceSearch::Outcome run(uint64_t max_steps);
  const std::vector<uint32_t>& rank() const { return search_.ranks(); }
  // After kImpossible: the moments of an unsatisfiable core.
  std::vector<uint32_t> guilty() const { return search_.guilty(); }
  const std::vector<uint32_t>& last_cycle() const { return search_.last_cycle(); }
  // The number of write pairs that became choices.
  size_t pairs() const { return search_.choices(); }

 private:
  // Adds a choice for pairs of versions where one is read after the other overwrote it. Returns
  // false if there is no such pair.
  bool ask(const WrittenKey& key);

  const std::vector<WrittenKey>& keys_;
  const MomentRule& rule_;
  ChoiceSearch search_;
};

}  // namespace seedbed
