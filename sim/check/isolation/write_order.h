// WriteOrder: whether there is an order in which transactions can have written the same keys, so
// that all of them together keep a level.
//
//   WriteOrder writes(versions, known, Strength::kSerializable, Along::kTime);
//   if (writes.find(1'000'000) == WriteOrder::Outcome::kFound) ... writes.order() ...
//
// A register does not show what it held before. But of two transactions that wrote it, one came
// first, and so did all who read what that one wrote. Where this would close a circle, the other
// came first; and what follows from that, may decide more (Huang et al.: "PolySI", VLDB 2023). What
// is still open then, is searched (sim/check/isolation/choice_search.h).
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/isolation/marks.h"
#include "sim/check/isolation/moments.h"
#include "sim/check/isolation/order_graph.h"
#include "sim/check/isolation/versions.h"
#include "sim/check/isolation/written_keys.h"

namespace seedbed {

class WriteOrder {
 public:
  enum class Outcome : uint8_t {
    kFound,
    kContradiction,  // what follows for sure has a circle: concluded() has it
    kImpossible,     // every order was refuted
    kGivenUp,
  };

  // `known` must be sealed, and outlive it. kPrefix, kSnapshot or kSerializable.
  WriteOrder(const Versions& versions, const OrderGraph& known, Strength strength, Along along);

  Outcome find(uint64_t max_steps);
  // The same, but first whether there is an order that keeps sessions and time, too: these leave
  // less to be searched, and histories mostly keep them.
  Outcome find_any(uint64_t max_steps);

  // After kFound: when each transaction that happened read, and when its writes appeared, in one
  // order. Of serializable ones the latter only.
  struct Moment {
    uint32_t transaction = 0;
    bool reads = false;
  };
  std::vector<Moment> order() const;
  // What was known, and what followed for sure: who did not find what was written next, and, if
  // they are wanted, who wrote before whom.
  OrderGraph concluded(bool with_writes) const;
  // What followed for sure, in rounds, each from what the one before had concluded. A pair of
  // writers in the one order; and everybody who read what the first wrote, came before the second,
  // too.
  struct Conclusion {
    uint32_t first = 0;  // of the writers
    uint32_t from = 0;
    OrderEdge edge;
  };
  const std::vector<std::vector<Conclusion>>& rounds() const { return rounds_; }
  // What was known, and what had followed after so many rounds.
  OrderGraph after_rounds(size_t rounds, const std::vector<Conclusion>& assumed = {}) const;
  // What would follow if the one writer had come before the other.
  std::vector<Conclusion> assume(uint32_t key, uint32_t first, uint32_t second) const;

  // After kImpossible: transactions that have no order by themselves; perhaps all.
  const std::vector<uint32_t>& guilty() const { return guilty_; }
  // After kImpossible: a few transactions near which the contradiction lies; perhaps none.
  const std::vector<uint32_t>& suspects() const { return suspects_; }

  // Pairs of writes of which neither was known to come first, when the search began; or, if
  // the search asked for pairs one by one, those that it asked for.
  uint64_t open_pairs() const { return open_pairs_; }

 private:
  std::vector<uint64_t> guessed_times() const;
  Outcome repair(const std::vector<uint32_t>& rank, uint64_t max_steps);
  bool fits(const WrittenKey& key, const std::vector<uint32_t>& rank) const;
  bool finds_source(const WrittenKey& key, const WrittenKey::OpenRead& read,
                    const std::vector<uint32_t>& sorted, const std::vector<uint32_t>& rank) const;
  // Its versions, by the moments at which they were written.
  std::vector<uint32_t> in_order(const WrittenKey& key, const std::vector<uint32_t>& rank) const;
  bool can_conclude(uint64_t max_steps) const;
  // True if something new followed.
  bool conclude(const MomentGraph& graph, const std::vector<uint32_t>& order);
  // About the versions and reads with so many numbers from `first` on.
  Marks mark(uint32_t first, uint32_t count, const MomentGraph& graph,
             const std::vector<uint32_t>& order) const;
  bool order_versions(uint32_t first, uint32_t count, const Marks& marks, WrittenKey* key) const;
  void order_reads(uint32_t first, uint32_t count, const Marks& marks, WrittenKey* key) const;
  void write_down(const WrittenKey& key, const std::vector<uint32_t>& rank);
  void add_pair(const WrittenKey& key, size_t one, size_t other, std::vector<Conclusion>* to) const;
  std::vector<Arc> arcs(const std::vector<Conclusion>& conclusions) const;
  std::vector<Arc> all_arcs() const;  // what was known, and what followed
  Outcome search(const std::vector<uint32_t>& rank, uint64_t max_steps);

  const Versions& versions_;
  const OrderGraph& known_;
  Strength strength_;
  Along along_;
  MomentRule rule_;
  uint32_t nodes_;
  std::vector<Arc> known_arcs_;
  std::vector<WrittenKey> keys_;
  uint32_t numbers_ = 0;  // of versions and open reads
  std::vector<Conclusion> conclusions_;
  std::vector<std::vector<Conclusion>> rounds_;
  std::vector<uint32_t> rank_;  // of each moment, when an order was found
  std::vector<uint32_t> guilty_;
  std::vector<uint32_t> suspects_;
  uint64_t open_pairs_ = 0;
};

}  // namespace seedbed
