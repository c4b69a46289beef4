// OrderRepair: makes an order of moments right where it is wrong. Most are almost right, if
// transactions are put where they returned: so only for pairs of writes that prove wrong it is
// asked which came first.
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
  // `rank` has an order that fits the arcs. All must outlive it.
  OrderRepair(const std::vector<WrittenKey>& keys, const MomentRule& rule,
              const std::vector<uint32_t>& rank, const std::vector<Arc>& arcs)
      : keys_(keys), rule_(rule), search_(rank, arcs, {}) {}

  ChoiceSearch::Outcome run(uint64_t max_steps);
  const std::vector<uint32_t>& rank() const { return search_.ranks(); }
  // After kImpossible: the moments that it takes to see that.
  std::vector<uint32_t> guilty() const { return search_.guilty(); }
  const std::vector<uint32_t>& last_cycle() const { return search_.last_cycle(); }
  // The pairs of writes whose order has been asked for.
  size_t pairs() const { return search_.choices(); }

 private:
  // Asks for the order of the versions of which one is still read behind the other. False: there
  // are none.
  bool ask(const WrittenKey& key);

  const std::vector<WrittenKey>& keys_;
  const MomentRule& rule_;
  ChoiceSearch search_;
};

}  // namespace seedbed
