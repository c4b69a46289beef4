#include "sim/check/isolation/circle.h"

#include <algorithm>
#include <array>

#include "sim/core/check.h"

namespace seedbed {
namespace {

constexpr std::array<Strength, 4> kByGravity = {Strength::kReadUncommitted,
                                                Strength::kReadCommitted, Strength::kSnapshot,
                                                Strength::kSerializable};

bool is_anti(const Circle::Step& step) { return step.edge.kind == EdgeKind::kAnti; }

AnomalyKind kind_of(const std::vector<Circle::Step>& steps) {
  const auto antis = std::count_if(steps.begin(), steps.end(), is_anti);
  if (antis == 0) {
    const bool reads = std::any_of(steps.begin(), steps.end(), [](const Circle::Step& step) {
      return step.edge.kind == EdgeKind::kRead;
    });
    return reads ? AnomalyKind::kReadCircle : AnomalyKind::kWriteCircle;
  }
  if (antis == 1) return AnomalyKind::kSingleAnti;
  for (size_t i = 0; i < steps.size(); ++i) {
    if (is_anti(steps[i]) && is_anti(steps[(i + 1) % steps.size()])) {
      return AnomalyKind::kAdjacentAnti;
    }
  }
  return AnomalyKind::kNonadjacentAnti;
}

Along along_of(const std::vector<Circle::Step>& steps) {
  Along along = Along::kNothing;
  for (const Circle::Step& step : steps) {
    if (step.edge.kind == EdgeKind::kSession) along = std::max(along, Along::kSessions);
    if (step.edge.kind == EdgeKind::kTime) along = Along::kTime;
  }
  return along;
}

}  // namespace

void Circle::name() {
  // Session order is transitive, so consecutive session edges collapse into one.
  const auto asked = [](const Step& a, const Step& b) {
    return a.edge.kind == EdgeKind::kSession && b.edge.kind == EdgeKind::kSession;
  };
  steps.erase(std::unique(steps.begin(), steps.end(), asked), steps.end());
  kind = kind_of(steps);
  along = along_of(steps);
}

std::string name_of(const Circle& circle) {
  std::string name(info_of(circle.kind).name);
  if (circle.along == Along::kSessions) name += "-process";
  if (circle.along == Along::kTime) name += "-realtime";
  return name;
}

IsolationLevel refuted_by(const Circle& circle) {
  const LevelInfo& base = info_of(info_of(circle.kind).refutes);
  for (const LevelInfo& level : isolation_levels()) {
    if (level.strength == base.strength && level.along == circle.along) return level.level;
  }
  return base.level;
}

CircleSearch::CircleSearch(const History& history, const OrderGraph& graph)
    : history_(history), graph_(graph) {}

void CircleSearch::make_room() {
  if (!group_.empty()) return;
  group_.assign(graph_.transactions(), 0);
  seen_.assign(size_t{graph_.nodes()} * 2, 0);
  parent_.resize(size_t{graph_.nodes()} * 2);
}

std::vector<Circle> CircleSearch::find(Strength strength, Along from, Along up_to) {
  const auto rules = static_cast<size_t>(
      std::upper_bound(kByGravity.begin(), kByGravity.end(), strength) - kByGravity.begin());
  std::vector<size_t> known(graph_.transactions(), rules);
  std::vector<Circle> circles;
  for (const Along along : {Along::kNothing, Along::kSessions, Along::kTime}) {
    if (along < from || along > up_to) continue;
    for (Circle& circle : find(rules, along, &known)) circles.push_back(std::move(circle));
  }
  return circles;
}

// Finds cycles more severe than those already known for their transactions. `known` holds indices
// into kByGravity.
std::vector<Circle> CircleSearch::find(size_t rules, Along along, std::vector<size_t>* known) {
  std::vector<Circle> circles;
  const Tangles all(graph_, circle_rule(Strength::kSerializable, along));
  if (!all.any()) return circles;
  make_room();
  std::vector<uint8_t> inside(graph_.nodes());
  std::vector<Nodes> groups(all.count());
  for (uint32_t node = 0; node < graph_.nodes(); ++node) {
    const uint32_t group = all.of(node, 0);
    inside[node] = group != kNone ? 1 : 0;
    if (!graph_.is_transaction(node)) continue;
    group_[node] = group;
    if (group != kNone) groups[group].push_back(node);
  }
  std::vector<Tangles> tangles;
  for (size_t i = 0; i < rules; ++i) {
    tangles.emplace_back(graph_, circle_rule(kByGravity[i], along), &inside);
  }
  for (const Nodes& members : groups) {
    size_t gravity = rules;
    for (const uint32_t one : members) gravity = std::min(gravity, (*known)[one]);
    auto circle = gravest(members, tangles, along, &gravity);
    for (const uint32_t one : members) (*known)[one] = gravity;
    if (circle) circles.push_back(std::move(*circle));
  }
  return circles;
}

// Finds a cycle more severe than `*gravity`, and updates `*gravity` to its severity.
std::optional<Circle> CircleSearch::gravest(const Nodes& members,
                                            const std::vector<Tangles>& tangles, Along along,
                                            size_t* gravity) {
  for (size_t i = 0; i < *gravity; ++i) {
    Nodes starts;
    for (const uint32_t one : members) {
      if (tangles[i].of(one, 0) != kNone) starts.push_back(one);
    }
    if (starts.empty()) continue;
    *gravity = i;
    auto circle = through(circle_rule(kByGravity[i], along), starts, true);
    if (circle && circle->kind == AnomalyKind::kNonadjacentAnti) {
      if (auto single = through(single_anti_rule(along), starts, false)) return single;
    }
    return circle;
  }
  return std::nullopt;
}

std::optional<Circle> CircleSearch::smallest(const CircleRule& rule) {
  const Tangles tangles(graph_, rule);
  if (!tangles.any()) return std::nullopt;
  make_room();
  Nodes starts;
  for (uint32_t node = 0; node < graph_.transactions(); ++node) {
    group_[node] = 0;
    if (tangles.of(node, 0) != kNone) starts.push_back(node);
  }
  return through(rule, starts, true);
}

// With `must_be`, a cycle is known to exist, and the budget applies only once one is found.
std::optional<Circle> CircleSearch::through(const CircleRule& rule, const Nodes& starts,
                                            bool must_be) {
  std::optional<Circle> best;
  looked_ = 0;
  for (const uint32_t start : starts) {
    if (looked_ > budget_ && (best || !must_be)) break;
    const size_t fewer_than = best ? best->steps.size() : seen_.size();
    if (fewer_than <= 2) break;
    if (auto found = through(rule, start, fewer_than)) best = std::move(found);
  }
  if (!best) return std::nullopt;
  best->name();
  return best;
}

Circle CircleSearch::close(uint32_t from, const OrderEdge& edge, Along along) {
  const Entry& first = history_.entries()[edge.to];
  const bool one_client = first.client == history_.entries()[from].client;
  if (along >= Along::kSessions && one_client && first.ok() && edge.to < from) {
    Circle circle{.steps = {{from, edge}, {edge.to, {from, EdgeKind::kSession}}}};
    circle.name();
    return circle;
  }
  constexpr uint8_t kStop = CircleRule::kStop;
  const uint8_t sessions = along >= Along::kSessions ? 0 : kStop;
  const CircleRule by_reads = {.next = {{{kStop, 0, kStop, sessions, kStop, kStop}, {}}}};
  make_room();
  std::fill(group_.begin(), group_.end(), 0);
  ++walk_;
  queue_.assign(1, edge.to * 2);
  for (size_t at = 0; at < queue_.size() && seen_[from * 2] != walk_; ++at) {
    expand(by_reads, queue_[at]);
  }
  SEEDBED_CHECK(seen_[from * 2] == walk_);
  Circle circle = back_from(parent_[from * 2], edge.to);
  circle.steps.insert(circle.steps.begin(), {from, edge});
  circle.name();
  return circle;
}

// Breadth-first search, so the first cycle found is a shortest one. Only the closing edge may be a
// real-time edge. One is enough, because real time is an interval order: if A precedes B and C
// precedes D, then A precedes D or C precedes B.
std::optional<Circle> CircleSearch::through(const CircleRule& rule, uint32_t start,
                                            size_t fewer_than) {
  ++walk_;
  queue_.assign(1, start * 2 + rule.start);
  const uint32_t back = start * 2 + rule.end;
  size_t depth = 1;  // path length of the current level, in transactions
  size_t level_end = 1;
  for (size_t at = 0; at < queue_.size() && depth < fewer_than; ++at) {
    const uint32_t place = queue_[at];
    const uint8_t in_time = rule.next[place % 2][static_cast<size_t>(EdgeKind::kTime)];
    if (in_time == rule.end && ended_before(place / 2, start)) {
      return back_from({place, {start, EdgeKind::kTime}}, start);
    }
    expand(rule, place);
    if (seen_[back] == walk_) return back_from(parent_[back], start);
    if (at + 1 == level_end) {
      level_end = queue_.size();
      ++depth;
    }
  }
  return std::nullopt;
}

void CircleSearch::expand(const CircleRule& rule, uint32_t place) {
  for (const OrderEdge& edge : graph_.after(place / 2)) {
    ++looked_;
    const uint8_t state = rule.next[place % 2][static_cast<size_t>(edge.kind)];
    if (state == CircleRule::kStop || edge.kind == EdgeKind::kTime) continue;
    if (graph_.is_transaction(edge.to)) {
      visit(edge.to, state, {place, edge});
    } else {
      pass(edge.to, state, {place, edge});
    }
  }
}

// Visits the transactions that `waypoint` reaches, directly or through other waypoints.
void CircleSearch::pass(uint32_t waypoint, uint8_t state, const Parent& parent) {
  waypoints_.assign(1, waypoint);
  while (!waypoints_.empty()) {
    const uint32_t at = waypoints_.back();
    waypoints_.pop_back();
    uint32_t& seen = seen_[size_t{at} * 2 + state];
    if (seen == walk_) continue;
    seen = walk_;
    for (const OrderEdge& on : graph_.after(at)) {
      ++looked_;
      if (graph_.is_transaction(on.to)) {
        visit(on.to, state, {parent.place, {on.to, parent.edge.kind, parent.edge.key}});
      } else {
        waypoints_.push_back(on.to);
      }
    }
  }
}

void CircleSearch::visit(uint32_t node, uint8_t state, const Parent& parent) {
  const uint32_t place = node * 2 + state;
  if (seen_[place] == walk_ || group_[node] != group_[parent.place / 2]) return;
  seen_[place] = walk_;
  parent_[place] = parent;
  queue_.push_back(place);
}

Circle CircleSearch::back_from(const Parent& last, uint32_t start) const {
  Circle circle;
  Parent at = last;
  while (true) {
    circle.steps.push_back({at.place / 2, at.edge});
    if (at.place / 2 == start) break;
    at = parent_[at.place];
  }
  std::reverse(circle.steps.begin(), circle.steps.end());
  return circle;
}

bool CircleSearch::ended_before(uint32_t one, uint32_t other) const {
  const std::vector<Entry>& entries = history_.entries();
  return one != other && entries[one].ok() && precedes(entries[one], entries[other]);
}

}  // namespace seedbed
