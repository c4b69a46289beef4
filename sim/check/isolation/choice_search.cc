// Invariants
// 1. An arc leads from a lower rank to a higher one.
// 2. after_ and before_ hold the initial arcs, then those of added_, in order.
// 3. Each clause is watched by its first two literals. If one of these is false, the other is true,
//    or the clause is about to be visited.
// 4. An unassigned choice before scanned_ has a set that fits the ranks, or it is in stale_.
#include "sim/check/isolation/choice_search.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"

namespace seedbed {
namespace {

constexpr uint32_t negated(uint32_t literal) { return literal ^ 1; }

}  // namespace

ChoiceSearch::ChoiceSearch(std::vector<uint32_t> rank, const std::vector<Arc>& arcs,
                           std::vector<Choice> choices)
    : choices_(std::move(choices)),
      after_(rank.size()),
      before_(rank.size()),
      rank_(std::move(rank)),
      value_(choices_.size(), kOpen),
      level_(choices_.size(), 0),
      reason_(choices_.size(), kNone),
      activity_(choices_.size(), 0),
      marked_(choices_.size(), 0),
      first_use_(rank_.size(), kNone),
      watched_(choices_.size() * 2),
      seen_(rank_.size(), 0),
      from_(rank_.size()),
      guilty_(rank_.size(), false) {
  for (const Arc& arc : arcs) {
    after_[arc.from].push_back({arc.to, kNone});
    before_[arc.to].push_back(arc.from);
  }
}

void ChoiceSearch::add(Choice choice) {
  choices_.push_back(std::move(choice));
  value_.push_back(kOpen);
  level_.push_back(0);
  reason_.push_back(kNone);
  activity_.push_back(0);
  marked_.push_back(0);
  watched_.resize(choices_.size() * 2);
}

void ChoiceSearch::demand(Clause clause) {
  if (clause.empty()) impossible_ = true;
  if (clause.size() == 1) certain_.push_back(clause.front());
  if (clause.size() < 2) return;
  for (const size_t i : {0, 1}) watched_[clause[i]].push_back(static_cast<uint32_t>(demands_));
  clauses_.push_back(std::move(clause));
  ++demands_;
}

ChoiceSearch::Outcome ChoiceSearch::run(uint64_t max_steps) {
  for (const Literal one : certain_) {
    if (is_true(one)) continue;
    if (is_false(one) || !take(one, kNone)) return Outcome::kImpossible;
  }
  if (impossible_) return Outcome::kImpossible;
  while (true) {
    if (propagate()) {
      if (steps_ > max_steps) return Outcome::kGivenUp;
      const Literal next = next_literal();
      if (next == kNone) return Outcome::kFound;
      marks_.push_back(static_cast<uint32_t>(trail_.size()));
      if (take(next, kNone)) continue;
    }
    while (true) {  // until the learnt clause causes no further conflict
      ++conflicts_;
      if (level() == 0) return Outcome::kImpossible;
      Clause learnt = learn();
      uint32_t back_to = 0;
      for (size_t i = 1; i < learnt.size(); ++i) {
        back_to = std::max(back_to, level_[learnt[i] / 2]);
      }
      undo(back_to);
      const Literal follows = learnt.front();
      if (take(follows, add_clause(std::move(learnt)))) break;
    }
  }
}

// Picks a choice whose two sets both contradict the current topological order; the order decides
// all other choices. Prefers choices that took part in conflicts.
ChoiceSearch::Literal ChoiceSearch::next_literal() {
  while (!next_.empty()) {
    const auto [activity, inverse] = next_.top();
    next_.pop();
    const uint32_t choice = ~inverse;
    if (activity_[choice] == activity && must_be_made(choice)) {
      return made(choice, choices_[choice].first);
    }
  }
  while (!stale_.empty() || scanned_ < choices_.size()) {
    if (stale_.empty()) {
      note_uses(scanned_);
      stale_.push_back(scanned_++);
    }
    const uint32_t choice = stale_.back();
    stale_.pop_back();
    is_stale_[choice] = false;
    if (must_be_made(choice)) return made(choice, choices_[choice].first);
  }
  return unmet();
}

// Returns an unassigned literal of a required clause that the order does not satisfy. Unit
// propagation guarantees that such a clause has one.
ChoiceSearch::Literal ChoiceSearch::unmet() {
  for (size_t i = 0; i < demands_; ++i) {
    if (++last_unmet_ >= demands_) last_unmet_ = 0;
    const Clause& clause = clauses_[last_unmet_];
    steps_ += clause.size();
    if (std::any_of(clause.begin(), clause.end(), [&](Literal one) { return holds(one); })) {
      continue;
    }
    Literal best = kNone;
    for (const Literal one : clause) {
      if (value_[one / 2] != kOpen) continue;
      if (best == kNone || (fits(one / 2, one % 2) && !fits(best / 2, best % 2))) best = one;
    }
    SEEDBED_CHECK(best != kNone);
    return best;
  }
  return kNone;
}

bool ChoiceSearch::holds(Literal one) const {
  if (value_[one / 2] != kOpen) return is_true(one);
  return choices_[one / 2].untold ? one % 2 == 1 : fits(one / 2, one % 2);
}

bool ChoiceSearch::must_be_made(uint32_t choice) {
  if (value_[choice] != kOpen) return false;
  steps_ += choices_[choice].arcs[0].size();
  return !fits(choice, 0) && !fits(choice, 1);
}

void ChoiceSearch::note_uses(uint32_t choice) {
  is_stale_.push_back(false);
  for (const std::vector<Arc>& arcs : choices_[choice].arcs) {
    for (const Arc& arc : arcs) {
      for (const uint32_t node : {arc.from, arc.to}) {
        uint32_t& first = first_use_[node];
        if (first != kNone && uses_[first].choice == choice) continue;
        uses_.push_back({choice, first});
        first = static_cast<uint32_t>(uses_.size() - 1);
      }
    }
  }
}

void ChoiceSearch::look_again(uint32_t choice) {
  if (choice >= scanned_ || is_stale_[choice] || value_[choice] != kOpen) return;
  is_stale_[choice] = true;
  stale_.push_back(choice);
}

bool ChoiceSearch::fits(uint32_t choice, uint8_t set) const {
  const std::vector<Arc>& arcs = choices_[choice].arcs[set];
  return std::all_of(arcs.begin(), arcs.end(),
                     [&](const Arc& arc) { return rank_[arc.from] < rank_[arc.to]; });
}

bool ChoiceSearch::take(Literal one, uint32_t reason) {
  const uint32_t choice = one / 2;
  value_[choice] = one % 2;
  level_[choice] = level();
  reason_[choice] = reason;
  trail_.push_back(one);
  added_from_.push_back(static_cast<uint32_t>(added_.size()));
  const std::vector<Arc>& arcs = choices_[choice].arcs[one % 2];
  return std::all_of(arcs.begin(), arcs.end(), [&](const Arc& arc) { return add(arc, one); });
}

bool ChoiceSearch::add(const Arc& arc, Literal by) {
  if (rank_[arc.from] >= rank_[arc.to]) {
    std::vector<uint32_t> ahead;
    if (leads_back(arc, by, &ahead)) return false;
    reorder(arc, std::move(ahead));
  }
  after_[arc.from].push_back({arc.to, by});
  before_[arc.to].push_back(arc.from);
  added_.push_back(arc);
  return true;
}

// Searches for a path from `arc.to` back to `arc.from`, bounded by the rank of `arc.from`.
bool ChoiceSearch::leads_back(const Arc& arc, Literal by, std::vector<uint32_t>* reached) {
  ++walk_;
  reached->assign(1, arc.to);
  seen_[arc.to] = walk_;
  from_[arc.to] = {kNone, by};
  for (size_t i = 0; i < reached->size() && seen_[arc.from] != walk_; ++i) {
    const uint32_t node = (*reached)[i];
    for (const Edge& edge : after_[node]) {
      ++steps_;
      if (seen_[edge.to] == walk_ || rank_[edge.to] > rank_[arc.from]) continue;
      seen_[edge.to] = walk_;
      from_[edge.to] = {node, edge.by};
      reached->push_back(edge.to);
    }
  }
  if (seen_[arc.from] != walk_) return false;
  accuse(arc);
  why_.clear();
  for (uint32_t node = arc.from; node != kNone; node = from_[node].first) {
    const Literal guilty = from_[node].second;
    if (guilty != kNone) why_.push_back(negated(guilty));
  }
  std::sort(why_.begin(), why_.end());
  why_.erase(std::unique(why_.begin(), why_.end()), why_.end());
  return true;
}

// Marks as guilty the nodes on the cycle, and the nodes ordered by the choices that closed it.
void ChoiceSearch::accuse(const Arc& arc) {
  last_cycle_.clear();
  for (uint32_t node = arc.from; node != kNone; node = from_[node].first) {
    last_cycle_.push_back(node);
    const Literal by = from_[node].second;
    if (by == kNone || choices_[by / 2].arcs[0].empty()) continue;
    const Arc& about = choices_[by / 2].arcs[0].front();
    last_cycle_.insert(last_cycle_.end(), {about.from, about.to});
  }
  for (const uint32_t node : last_cycle_) guilty_[node] = true;
}

std::vector<uint32_t> ChoiceSearch::guilty() const {
  std::vector<uint32_t> nodes;
  for (uint32_t node = 0; node < guilty_.size(); ++node) {
    if (guilty_[node]) nodes.push_back(node);
  }
  return nodes;
}

// Reassigns the ranks between the arc's ends: first to its predecessors, then to its successors.
void ChoiceSearch::reorder(const Arc& arc, std::vector<uint32_t> ahead) {
  ++walk_;
  std::vector<uint32_t> behind = {arc.from};
  seen_[arc.from] = walk_;
  for (size_t i = 0; i < behind.size(); ++i) {
    for (const uint32_t node : before_[behind[i]]) {
      ++steps_;
      if (seen_[node] == walk_ || rank_[node] < rank_[arc.to]) continue;
      seen_[node] = walk_;
      behind.push_back(node);
    }
  }
  const auto by_rank = [&](uint32_t a, uint32_t b) { return rank_[a] < rank_[b]; };
  std::sort(behind.begin(), behind.end(), by_rank);
  std::sort(ahead.begin(), ahead.end(), by_rank);
  std::vector<uint32_t> ranks;
  ranks.reserve(behind.size() + ahead.size());
  for (const uint32_t node : behind) ranks.push_back(rank_[node]);
  for (const uint32_t node : ahead) ranks.push_back(rank_[node]);
  std::sort(ranks.begin(), ranks.end());
  behind.insert(behind.end(), ahead.begin(), ahead.end());
  for (size_t i = 0; i < behind.size(); ++i) {
    const uint32_t node = behind[i];
    if (std::exchange(rank_[node], ranks[i]) == ranks[i]) continue;
    for (uint32_t use = first_use_[node]; use != kNone; use = uses_[use].next) {
      ++steps_;
      look_again(uses_[use].choice);
    }
  }
}

bool ChoiceSearch::propagate() {
  while (propagated_ < trail_.size()) {
    if (!visit_clauses(negated(trail_[propagated_++]))) return false;
  }
  return true;
}

bool ChoiceSearch::visit_clauses(Literal now_false) {
  std::vector<uint32_t>& watched = watched_[now_false];
  for (size_t i = 0; i < watched.size();) {
    const uint32_t number = watched[i];
    Clause& clause = clauses_[number];
    ++steps_;
    if (clause[0] == now_false) std::swap(clause[0], clause[1]);
    if (is_true(clause[0])) {
      ++i;
      continue;
    }
    const auto other = std::find_if(clause.begin() + 2, clause.end(),
                                    [&](Literal literal) { return !is_false(literal); });
    if (other != clause.end()) {
      std::swap(clause[1], *other);
      watched_[clause[1]].push_back(number);
      watched[i] = watched.back();
      watched.pop_back();
      continue;
    }
    if (is_false(clause[0])) {
      why_ = clause;
      return false;
    }
    ++i;
    if (!take(clause[0], number)) return false;
  }
  return true;
}

// Learns the conflict clause at the first unique implication point.
ChoiceSearch::Clause ChoiceSearch::learn() {
  std::vector<Literal> open = why_;
  Clause learnt = {kNone};
  size_t of_this_level = 0;
  const auto mark = [&](const Clause& clause) {
    for (const Literal literal : clause) {
      const uint32_t choice = literal / 2;
      if (marked_[choice] == conflicts_ || level_[choice] == 0) continue;
      marked_[choice] = conflicts_;
      bump(choice);
      if (level_[choice] == level()) {
        ++of_this_level;
      } else {
        learnt.push_back(literal);
      }
    }
  };
  mark(open);
  for (size_t i = trail_.size(); i-- > 0;) {
    const Literal last = trail_[i];
    if (marked_[last / 2] != conflicts_ || level_[last / 2] != level()) continue;
    if (--of_this_level == 0) {
      learnt.front() = negated(last);
      break;
    }
    mark(clauses_[reason_[last / 2]]);
  }
  bump_ += bump_ / 16;
  return learnt;
}

void ChoiceSearch::undo(uint32_t level) {
  if (level >= this->level()) return;
  const uint32_t mark = marks_[level];
  for (size_t i = added_.size(); i-- > added_from_[mark];) {
    after_[added_[i].from].pop_back();
    before_[added_[i].to].pop_back();
  }
  added_.resize(added_from_[mark]);
  for (size_t i = mark; i < trail_.size(); ++i) {
    const uint32_t choice = trail_[i] / 2;
    choices_[choice].first = static_cast<uint8_t>(trail_[i] % 2);  // phase saving
    value_[choice] = kOpen;
    if (activity_[choice] > 0) next_.emplace(activity_[choice], ~choice);
  }
  look_again(trail_.back() / 2);  // earlier choices had all their arcs added, so they fit
  trail_.resize(mark);
  added_from_.resize(mark);
  marks_.resize(level);
  propagated_ = mark;
}

// The first literal is about to become true. The second must have the highest decision level among
// the rest.
uint32_t ChoiceSearch::add_clause(Clause clause) {
  const auto number = static_cast<uint32_t>(clauses_.size());
  if (clause.size() > 1) {
    const auto latest =
        std::max_element(clause.begin() + 1, clause.end(),
                         [&](Literal a, Literal b) { return level_[a / 2] < level_[b / 2]; });
    std::swap(clause[1], *latest);
    watched_[clause[0]].push_back(number);
    watched_[clause[1]].push_back(number);
  }
  clauses_.push_back(std::move(clause));
  return number;
}

void ChoiceSearch::bump(uint32_t choice) {
  if (activity_[choice] > uint64_t{1} << 60 || bump_ > uint64_t{1} << 59) {
    for (uint32_t i = 0; i < activity_.size(); ++i) {
      activity_[i] >>= 40;
      if (value_[i] == kOpen && activity_[i] > 0) next_.emplace(activity_[i], ~i);
    }
    bump_ = std::max<uint64_t>(bump_ >> 40, 1 << 10);
  }
  activity_[choice] += bump_;
}

}  // namespace seedbed
