// ChoiceSearch: decides whether a graph can stay acyclic if, for each pair of arc sets (a choice),
// one of the two sets must be added.
//
//   ChoiceSearch search(ranks, arcs, choices);
//   search.demand({ChoiceSearch::made(0, 1), ChoiceSearch::made(1, 0)});  // one of these at least
//   search.run(1'000'000);         // kFound: search.ranks() has an order
//
// Each cycle yields a conflict clause: one of the choices that closed it must be reversed. Clauses
// are handled as in SAT solvers (Marques-Silva, Sakallah: "GRASP", 1999; Moskewicz et al.: "Chaff",
// 2001), and a topological order is maintained incrementally (Pearce, Kelly: "A Dynamic Topological
// Sort Algorithm", 2006). The search is deterministic.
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
    uint8_t first = 0;  // the set to try first
    // The node order does not decide this choice. It takes the second set unless a clause requires
    // the first.
    bool untold = false;
  };
  // Encodes a choice and one of its two sets.
  using Literal = uint32_t;
  using Clause = std::vector<Literal>;
  static Literal made(size_t choice, uint32_t set) {
    return static_cast<Literal>(choice) * 2 + set;
  }
  enum class Outcome : uint8_t { kFound, kImpossible, kGivenUp };

  // `rank` gives each node's position in a topological order of `arcs`.
  ChoiceSearch(std::vector<uint32_t> rank, const std::vector<Arc>& arcs,
               std::vector<Choice> choices);

  // Adds a choice. If run() has already found an order, the next run() continues from that order.
  void add(Choice choice);
  // Requires at least one literal of `clause` to hold. Call before run().
  void demand(Clause clause);
  // Searches for an order, visiting at most `max_steps` arcs.
  Outcome run(uint64_t max_steps);
  // After kFound: each node's position in a topological order of the initial arcs and one set of
  // each choice.
  const std::vector<uint32_t>& ranks() const { return rank_; }
  // After kImpossible: an unsatisfiable core. These nodes have no order even without the others.
  std::vector<uint32_t> guilty() const;
  // After kImpossible: the nodes of the last cycle, near which the contradiction lies.
  const std::vector<uint32_t>& last_cycle() const { return last_cycle_; }
  size_t choices() const { return choices_.size(); }

 private:
  static constexpr uint32_t kNone = ~0u;
  static constexpr uint8_t kOpen = 2;

  struct Edge {
    uint32_t to = 0;
    Literal by = kNone;  // kNone for an initial arc
  };

  // An entry in the list of the choices that have an arc at a node.
  struct Use {
    uint32_t choice = 0;
    uint32_t next = kNone;  // index into uses_
  };

  bool is_true(Literal one) const { return value_[one / 2] == one % 2; }
  bool is_false(Literal one) const { return value_[one / 2] == 1 - one % 2; }

  // A cycle or a falsified clause is a conflict. take(), add(), propagate() and visit_clauses()
  // then return false and leave a clause in why_ whose literals are all false.
  bool take(Literal one, uint32_t reason);
  bool add(const Arc& arc, Literal by);
  bool leads_back(const Arc& arc, Literal by, std::vector<uint32_t>* reached);
  void accuse(const Arc& arc);
  void reorder(const Arc& arc, std::vector<uint32_t> ahead);
  bool propagate();
  bool visit_clauses(Literal now_false);

  // Derives from why_ a clause with one literal of the current decision level, which comes first.
  Clause learn();
  void undo(uint32_t level);
  uint32_t add_clause(Clause clause);
  void bump(uint32_t choice);
  uint32_t level() const { return static_cast<uint32_t>(marks_.size()); }
  Literal next_literal();
  bool must_be_made(uint32_t choice);
  void note_uses(uint32_t choice);
  void look_again(uint32_t choice);
  bool holds(Literal one) const;  // by assignment or, if unassigned, by the node order
  Literal unmet();                // a literal of an unsatisfied required clause, or kNone
  bool fits(uint32_t choice, uint8_t set) const;

  std::vector<Choice> choices_;
  std::vector<std::vector<Edge>> after_;
  std::vector<std::vector<uint32_t>> before_;
  std::vector<uint32_t> rank_;  // each node's position in the topological order

  std::vector<uint8_t> value_;  // per choice: the chosen set, or kOpen
  std::vector<uint32_t> level_;
  std::vector<uint32_t> reason_;  // a clause, or kNone
  std::vector<uint64_t> activity_;
  std::priority_queue<std::pair<uint64_t, uint32_t>> next_;  // by activity; may be out of date
  // The last conflict that marked each choice.
  std::vector<uint64_t> marked_;
  uint32_t scanned_ = 0;             // index of the first choice that has not been examined
  std::vector<uint32_t> first_use_;  // per node: the head of its list in uses_
  std::vector<Use> uses_;            // covers the choices before scanned_
  std::vector<uint32_t> stale_;      // choices to look at again, as one of their nodes has moved
  std::vector<bool> is_stale_;
  std::vector<Literal> trail_;
  std::vector<uint32_t> marks_;       // where each level begins in the trail
  std::vector<Arc> added_;            // in insertion order
  std::vector<uint32_t> added_from_;  // per trail literal: index of its first arc in added_
  size_t propagated_ = 0;

  std::vector<Clause> clauses_;  // required clauses, then learnt clauses
  size_t demands_ = 0;
  size_t last_unmet_ = 0;
  Clause certain_;  // the literals of required unit clauses
  bool impossible_ = false;
  std::vector<std::vector<uint32_t>> watched_;  // by literal
  Clause why_;
  uint64_t bump_ = 1 << 10;
  uint64_t steps_ = 0;
  uint64_t conflicts_ = 0;

  // State of the cycle search.
  std::vector<uint32_t> seen_;
  std::vector<std::pair<uint32_t, Literal>> from_;
  uint32_t walk_ = 0;
  std::vector<bool> guilty_;  // per node: whether it took part in a conflict
  std::vector<uint32_t> last_cycle_;
};

}  // namespace seedbed
