// WriteOrder: searches for a version order of each key under which the history satisfies a level.
//
//   WriteOrder writes(versions, known, Strength::kSerializable, Along::kTime);
//   if (writes.find(1'000'000) == WriteOrder::Outcome::kFound) ... writes.order() ...
//
// Register reads do not reveal the version order. But of two writers of a key one comes first, and
// its readers also precede the second. If one direction closes a cycle, the other is inferred,
// which may decide further pairs (Huang et al.: "PolySI", VLDB 2023). A search decides the
// remaining pairs (sim/check/isolation/choice_search.h).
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
    kContradiction,  // the inferred edges form a cycle; see concluded()
    kImpossible,     // every order was refuted
    kGivenUp,
  };

  // `known` must be sealed and outlive this object. `strength` must be kPrefix or stronger.
  WriteOrder(const Versions& versions, const OrderGraph& known, Strength strength, Along along);

  Outcome find(uint64_t max_steps);
  // Like find(), but first tries orders that also respect sessions and real time. Their search
  // space is smaller, and most histories have one.
  Outcome find_any(uint64_t max_steps);

  // After kFound: the total order of the snapshot and commit points of committed transactions.
  // Serializability has only commit points.
  struct Moment {
    uint32_t transaction = 0;
    bool reads = false;
  };
  std::vector<Moment> order() const;
  // The known graph with the inferred edges. Includes inferred ww edges only if `with_writes`.
  OrderGraph concluded(bool with_writes) const;
  // An inferred edge. Each round of inference builds on the previous one. Ordering two writers also
  // orders every reader of the first before the second.
  struct Conclusion {
    uint32_t first = 0;  // the earlier of the two writers
    uint32_t from = 0;
    OrderEdge edge;
  };
  const std::vector<std::vector<Conclusion>>& rounds() const { return rounds_; }
  // The known graph with the edges inferred in `rounds` rounds, and those of `assumed`.
  OrderGraph after_rounds(size_t rounds, const std::vector<Conclusion>& assumed = {}) const;
  // The edges that follow if `first` wrote `key` before `second`.
  std::vector<Conclusion> assume(uint32_t key, uint32_t first, uint32_t second) const;

  // After kImpossible: transactions that have no order by themselves; perhaps all.
  const std::vector<uint32_t>& guilty() const { return guilty_; }
  // After kImpossible: a few transactions near which the contradiction lies; perhaps none.
  const std::vector<uint32_t>& suspects() const { return suspects_; }

  // The number of unordered write pairs when the search began or, if the search added pairs lazily,
  // the number that it added.
  uint64_t open_pairs() const { return open_pairs_; }

 private:
  std::vector<uint64_t> guessed_times() const;
  Outcome repair(const std::vector<uint32_t>& rank, uint64_t max_steps);
  bool fits(const WrittenKey& key, const std::vector<uint32_t>& rank) const;
  bool finds_source(const WrittenKey& key, const WrittenKey::OpenRead& read,
                    const std::vector<uint32_t>& sorted, const std::vector<uint32_t>& rank) const;
  // The versions of `key`, sorted by the rank of their writes.
  std::vector<uint32_t> in_order(const WrittenKey& key, const std::vector<uint32_t>& rank) const;
  bool can_conclude(uint64_t max_steps) const;
  // Runs one round of inference. Returns true if it inferred anything new.
  bool conclude(const MomentGraph& graph, const std::vector<uint32_t>& order);
  // These functions cover the versions and open reads numbered [first, first + count).
  Marks mark(uint32_t first, uint32_t count, const MomentGraph& graph,
             const std::vector<uint32_t>& order) const;
  bool order_versions(uint32_t first, uint32_t count, const Marks& marks, WrittenKey* key) const;
  void order_reads(uint32_t first, uint32_t count, const Marks& marks, WrittenKey* key) const;
  void write_down(const WrittenKey& key, const std::vector<uint32_t>& rank);
  void add_pair(const WrittenKey& key, size_t one, size_t other, std::vector<Conclusion>* to) const;
  std::vector<Arc> arcs(const std::vector<Conclusion>& conclusions) const;
  std::vector<Arc> all_arcs() const;  // known and inferred arcs
  Outcome search(const std::vector<uint32_t>& rank, uint64_t max_steps);

  const Versions& versions_;
  const OrderGraph& known_;
  Strength strength_;
  Along along_;
  MomentRule rule_;
  uint32_t nodes_;
  std::vector<Arc> known_arcs_;
  std::vector<WrittenKey> keys_;
  uint32_t numbers_ = 0;  // the count of versions and open reads
  std::vector<Conclusion> conclusions_;
  std::vector<std::vector<Conclusion>> rounds_;
  std::vector<uint32_t> rank_;  // each moment's position, once an order is found
  std::vector<uint32_t> guilty_;
  std::vector<uint32_t> suspects_;
  uint64_t open_pairs_ = 0;
};

}  // namespace seedbed
