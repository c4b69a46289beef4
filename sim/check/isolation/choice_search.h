// ChoiceSearch: whether arcs can be added to a graph without a circle, if of each pair of sets of
// arcs one must be added.
//
//   ChoiceSearch search(ranks, arcs, choices);
//   search.demand({ChoiceSearch::made(0, 1), ChoiceSearch::made(1, 0)});  // one of these at least
//   search.run(1'000'000);         // kFound: search.ranks() has an order
//
// It learns from each circle: of the choices that closed it, one must be made otherwise. These
// clauses are treated as solvers for satisfiability do (Marques-Silva, Sakallah: "GRASP", 1999;
// Moskewicz et al.: "Chaff", 2001), and an order of the nodes is kept up to date as arcs come
// (Pearce, Kelly: "A Dynamic Topological Sort Algorithm", 2006). The result is always the same.
#pragma once

#include <array>
#include <cstdint>
#include <queue>
#include <utility>
#include <vector>

#include "sim/check/isolation/moments.h"

namespace seedbed {

class ChoiceSearch {
 public:
  struct Choice {
    std::array<std::vector<Arc>, 2> arcs;
    uint8_t first = 0;  // which is tried first
    // The order of the nodes does not tell which was made: the second, unless the first is
    // demanded.
    bool untold = false;
  };
  // A choice, and which of its sets.
  using Literal = uint32_t;
  using Clause = std::vector<Literal>;
  static Literal made(size_t choice, uint32_t set) {
    return static_cast<Literal>(choice) * 2 + set;
  }
  enum class Outcome : uint8_t { kFound, kImpossible, kGivenUp };

  // `rank` has the place of each node in an order that fits the arcs.
  ChoiceSearch(std::vector<uint32_t> rank, const std::vector<Arc>& arcs,
               std::vector<Choice> choices);

  // One more. It may come after run() had found an order, which then goes on from there.
  void add(Choice choice);
  // One of these must be made so. Call it before run().
  void demand(Clause clause);
  // Looks at no more than so many arcs.
  Outcome run(uint64_t max_steps);
  // After kFound: the place of each node in an order that fits all arcs, and one set of each
  // choice.
  const std::vector<uint32_t>& ranks() const { return rank_; }
  // After kImpossible: the nodes that it takes to see that. Without all others, there is still no
  // order.
  std::vector<uint32_t> guilty() const;
  // After kImpossible: the nodes of the last cycle, near which the contradiction lies.
  const std::vector<uint32_t>& last_cycle() const { return last_cycle_; }
  size_t choices() const { return choices_.size(); }

 private:
  static constexpr uint32_t kNone = ~0u;
  static constexpr uint8_t kOpen = 2;

  struct Edge {
    uint32_t to = 0;
    Literal by = kNone;  // kNone: it was there from the first
  };

  // An entry in the list of the choices that have an arc at a node.
  struct Use {
    uint32_t choice = 0;
    uint32_t next = kNone;  // in uses_
  };

  bool is_true(Literal one) const { return value_[one / 2] == one % 2; }
  bool is_false(Literal one) const { return value_[one / 2] == 1 - one % 2; }

  // Each gives false if it closes a circle, or contradicts a clause: why_ has a clause then of
  // which every literal is false.
  bool take(Literal one, uint32_t reason);
  bool add(const Arc& arc, Literal by);
  bool leads_back(const Arc& arc, Literal by, std::vector<uint32_t>* reached);
  void accuse(const Arc& arc);
  void reorder(const Arc& arc, std::vector<uint32_t> ahead);
  bool propagate();
  bool visit_clauses(Literal now_false);

  // Of why_ a clause with a single literal of the present level, which comes first.
  Clause learn();
  void undo(uint32_t level);
  uint32_t add_clause(Clause clause);
  void bump(uint32_t choice);
  uint32_t level() const { return static_cast<uint32_t>(marks_.size()); }
  Literal next_literal();
  bool must_be_made(uint32_t choice);
  void note_uses(uint32_t choice);
  void look_again(uint32_t choice);
  bool holds(Literal one) const;  // by what was chosen, and where that is open, by the order
  Literal unmet();                // that would meet a demand; kNone: all are met
  bool fits(uint32_t choice, uint8_t set) const;

  std::vector<Choice> choices_;
  std::vector<std::vector<Edge>> after_;
  std::vector<std::vector<uint32_t>> before_;
  std::vector<uint32_t> rank_;  // of each node, in an order that fits all arcs

  std::vector<uint8_t> value_;  // of each choice
  std::vector<uint32_t> level_;
  std::vector<uint32_t> reason_;  // a clause, or kNone
  std::vector<uint64_t> activity_;
  std::priority_queue<std::pair<uint64_t, uint32_t>> next_;  // by activity; may be out of date
  std::vector<uint64_t> marked_;                             // in which conflict
  uint32_t scanned_ = 0;             // the choices from this one on have not been looked at yet
  std::vector<uint32_t> first_use_;  // of each node, in uses_
  std::vector<Use> uses_;            // of the choices before scanned_
  std::vector<uint32_t> stale_;      // choices to look at again, as one of their nodes has moved
  std::vector<bool> is_stale_;
  std::vector<Literal> trail_;
  std::vector<uint32_t> marks_;       // where each level begins in the trail
  std::vector<Arc> added_;            // in order
  std::vector<uint32_t> added_from_;  // of each literal in the trail: where its arcs begin
  size_t propagated_ = 0;

  std::vector<Clause> clauses_;  // those that were demanded come first
  size_t demands_ = 0;
  size_t last_unmet_ = 0;
  Clause certain_;  // demanded alone
  bool impossible_ = false;
  std::vector<std::vector<uint32_t>> watched_;  // by literal
  Clause why_;
  uint64_t bump_ = 1 << 10;
  uint64_t steps_ = 0;
  uint64_t conflicts_ = 0;

  // Of the search for a circle.
  std::vector<uint32_t> seen_;
  std::vector<std::pair<uint32_t, Literal>> from_;
  uint32_t walk_ = 0;
  std::vector<bool> guilty_;  // of each node: it lay on a circle
  std::vector<uint32_t> last_cycle_;
};

}  // namespace seedbed
