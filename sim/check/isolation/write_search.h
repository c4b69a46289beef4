// WriteSearch: orders the writes that inference left unordered. Private to write_order.cc.
//
// The constraints: any two writes of a key are ordered, and each ambiguous read observes one of its
// candidate writes, with no other write in between.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/check/isolation/choice_search.h"
#include "sim/check/isolation/moments.h"
#include "sim/check/isolation/written_keys.h"

namespace seedbed {

// The choice of which of two versions, together with its readers, precedes the other. The first set
// of arcs puts `one` first.
ChoiceSearch::Choice first_of(const WrittenKey& key, uint32_t one, uint32_t other,
                              const MomentRule& rule, const std::vector<uint32_t>& rank);

class WriteSearch {
 public:
  // `rank` is a topological order of all moments.
  WriteSearch(const std::vector<WrittenKey>& keys, const MomentRule& rule,
              const std::vector<uint32_t>& rank);

  // Pairs of writes of which neither is known to have come first.
  uint64_t open_pairs() const { return open_pairs_; }
  bool is_too_large() const { return too_large_; }

  // kFound: rank() has an order of all moments.
  ChoiceSearch::Outcome run(const std::vector<Arc>& arcs, uint64_t max_steps);
  const std::vector<uint32_t>& rank() const { return rank_; }

 private:
  using Literal = ChoiceSearch::Literal;
  using Clause = ChoiceSearch::Clause;
  // Constant literals, for facts that are already known.
  static constexpr Literal kTrue = ~0u;
  static constexpr Literal kFalse = ~0u - 1;

  void order_writes(const WrittenKey& key);
  void find_source(const WrittenKey& key, const WrittenKey::OpenRead& read);
  Literal before(const WrittenKey& key, uint32_t one, uint32_t other) const;
  Literal misses(const WrittenKey& key, const WrittenKey::OpenRead& read, uint32_t version);
  void demand(Clause clause);

  const MomentRule& rule_;
  std::vector<uint32_t> rank_;
  std::vector<ChoiceSearch::Choice> choices_;
  std::vector<Clause> demands_;
  std::map<std::pair<uint32_t, uint32_t>, uint32_t> pairs_;  // the current key's choices
  std::map<uint32_t, Literal> missed_;                       // the current read's, by version
  uint64_t open_pairs_ = 0;
  uint64_t literals_ = 0;
  bool too_large_ = false;
};

}  // namespace seedbed
