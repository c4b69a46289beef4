#include "sim/check/isolation/isolation.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "sim/check/isolation/append_assignments.h"
#include "sim/check/isolation/circle.h"
#include "sim/check/isolation/isolation_text.h"
#include "sim/check/isolation/open_reads.h"
#include "sim/check/isolation/order_edges.h"
#include "sim/check/isolation/smallest_part.h"
#include "sim/check/isolation/versions.h"
#include "sim/check/isolation/visibility.h"
#include "sim/check/isolation/write_order.h"

namespace seedbed {
namespace {

using Level = IsolationLevel;

class Judge {
 public:
  // `assignment`: as for Versions.
  Judge(const History& history, const IsolationOptions& options,
        std::span<const uint32_t> assignment = {})
      : history_(history),
        options_(options),
        versions_(versions_of(history, assignment, options.defect)),
        known_(order_of(history, versions_, options.defect)) {}

  IsolationVerdict judge();

 private:
  static Versions versions_of(const History& history, std::span<const uint32_t> assignment,
                              const IsolationDefect& defect) {
    Versions versions(history, assignment);
    if (defect.blind_to) versions.forget(*defect.blind_to);
    return versions;
  }
  static OrderGraph order_of(const History& history, const Versions& versions,
                             const IsolationDefect& defect) {
    OrderGraph order = known_order(history, versions);
    return defect.forgets ? without(order, *defect.forgets) : order;
  }

  void decide_all();
  void decide_one(const LevelInfo& level);
  void forget_time();
  void show_reads();
  void show_early_reads();
  void try_append_assignments();
  void leave_undecided(std::string why);
  void explain(const LevelInfo& level);
  void explain_part(const LevelInfo& level, const WriteOrder& writes);
  void show_known_circles();
  void show_concluded_circles(const OrderGraph& graph, const LevelInfo& level);
  void add(ShownAnomaly anomaly);
  static std::vector<Circle> by_name(std::vector<Circle> circles);

  void decide(const LevelInfo& level);
  LevelStatus by_circles(const LevelInfo& level);
  LevelStatus by_visibility(const LevelInfo& level);
  // Reports a cycle of known dependencies that matches `rule`. Returns false if there is none.
  bool shows_circle(const CircleRule& rule);
  LevelStatus by_open_reads(const LevelInfo& level);
  LevelStatus by_order(const LevelInfo& level);

  LevelStatus& of(Level level) { return verdict_.levels[static_cast<size_t>(level)]; }
  void set(Level level, LevelStatus status);

  const History& history_;
  const IsolationOptions& options_;
  const Versions versions_;
  const OrderGraph known_;
  bool known_are_shown_ = false;
  IsolationVerdict verdict_;
};

IsolationVerdict Judge::judge() {
  verdict_.evaluated = versions_.committed();
  verdict_.left_out = versions_.foreign_steps() + versions_.ambiguous_elements();
  verdict_.levels.fill(LevelStatus::kUndecided);
  show_reads();
  show_early_reads();
  if (options_.only) {
    decide_one(info_of(*options_.only));
  } else {
    decide_all();
  }
  if (!versions_.repeated_elements().empty()) try_append_assignments();
  if (history_.order() != Order::kRealTime) forget_time();
  std::stable_sort(verdict_.anomalies.begin(), verdict_.anomalies.end(),
                   [](const ShownAnomaly& a, const ShownAnomaly& b) {
                     return info_of(a.refutes).strength < info_of(b.refutes).strength;
                   });
  return std::move(verdict_);
}

// Without real-time order in the history, no real-time level can be confirmed.
void Judge::forget_time() {
  for (const LevelInfo& level : isolation_levels()) {
    if (level.along != Along::kTime || of(level.level) == LevelStatus::kBroken) continue;
    of(level.level) = LevelStatus::kUndecided;
    if (options_.only == level.level) verdict_.why_undecided.clear();
    leave_undecided("the history does not say which transactions ran at the same time");
  }
}

// Keeps the first reason, which is that of the strongest level.
void Judge::leave_undecided(std::string why) {
  if (verdict_.why_undecided.empty()) verdict_.why_undecided = std::move(why);
}

// So far, list elements that several transactions appended were left out. A level that seemed to
// hold is satisfied if some assignment of these elements to appends satisfies it, and violated if
// none does.
void Judge::try_append_assignments() {
  std::vector<Level> open;
  for (const LevelInfo& level : isolation_levels()) {
    const bool asked = options_.only.value_or(level.level) == level.level;
    const bool can_be_told = level.along != Along::kTime || history_.order() == Order::kRealTime;
    if (asked && can_be_told && of(level.level) == LevelStatus::kKept) open.push_back(level.level);
  }
  if (open.empty()) return;
  AppendAssignments assignments(history_, versions_, options_.max_steps);
  std::optional<IsolationVerdict> likeliest;
  bool is_certain = assignments.is_complete();
  do {
    IsolationVerdict one = Judge(history_, options_, assignments.current()).judge();
    std::erase_if(open, [&](Level level) { return one.of(level) == LevelStatus::kKept; });
    for (const Level level : open) is_certain = is_certain && one.against(level) != nullptr;
    if (!likeliest) likeliest = std::move(one);
  } while (!open.empty() && assignments.next());
  if (!open.empty() && !is_certain) return;
  verdict_.left_out = versions_.foreign_steps();
  for (const Level level : weakest(open)) {
    add(show_repeated_elements(history_, versions_, *likeliest->against(level), info_of(level)));
  }
  // The levels that the requested level implies were not checked.
  if (!options_.only || open.empty()) return;
  std::replace(verdict_.levels.begin(), verdict_.levels.end(), LevelStatus::kKept,
               LevelStatus::kUndecided);
}

// Checks the strongest level first: if it holds, so do all levels that it implies.
void Judge::decide_all() {
  const bool has_time = history_.order() == Order::kRealTime;
  const Level top = has_time ? Level::kStrictSerializable : Level::kStrongSessionSerializable;
  decide(info_of(top));
  if (of(top) == LevelStatus::kKept) return;
  show_known_circles();
  std::vector<Level> open;
  for (const LevelInfo& level : isolation_levels()) {
    if (level.level != top && implies(top, level.level)) open.push_back(level.level);
  }
  while (true) {
    std::erase_if(open, [&](Level level) { return of(level) != LevelStatus::kUndecided; });
    if (open.empty()) return;
    const Level next = strongest(open).front();
    decide(info_of(next));
    std::erase(open, next);
  }
}

// With ambiguous reads, tries stronger levels first: their search space is smaller, and most stores
// satisfy them.
void Judge::decide_one(const LevelInfo& level) {
  if (of(level.level) == LevelStatus::kBroken) return;
  const bool open = !versions_.open_reads().empty();
  for (const Level stronger : {Level::kStrictSerializable, Level::kStrongSessionPrefix}) {
    if (!open || !implies(stronger, level.level)) continue;
    if (stronger == level.level || of(stronger) == LevelStatus::kBroken) continue;
    const LevelInfo& info = info_of(stronger);
    WriteOrder writes(versions_, known_, info.strength, info.along);
    if (writes.find(options_.max_steps / 4) != WriteOrder::Outcome::kFound) continue;
    return set(stronger, LevelStatus::kKept);
  }
  decide(level);
}

// Reports the anomalies that need no dependency graph.
void Judge::show_reads() {
  for (const Versions::Anomaly& anomaly : versions_.anomalies()) {
    const AnomalyInfo& info = info_of(anomaly.kind);
    set(info.refutes, LevelStatus::kBroken);
    const auto known = std::find_if(
        verdict_.anomalies.begin(), verdict_.anomalies.end(),
        [&](const ShownAnomaly& one) { return one.name == info.name && one.gloss == info.gloss; });
    if (known != verdict_.anomalies.end()) {
      ++known->count;
    } else {
      verdict_.anomalies.push_back(show(history_, versions_, anomaly));
    }
  }
}

// Reads of a repeated value that returned before any of its writes began.
void Judge::show_early_reads() {
  std::optional<ShownAnomaly> first;
  for (const Versions::OpenRead& read : versions_.open_reads()) {
    const Entry& reader = history_.entries()[read.reader];
    const auto sources = versions_.sources(read);
    const bool early = std::all_of(sources.begin(), sources.end(), [&](uint32_t write) {
      return precedes(reader, history_.entries()[versions_.writes()[write].writer]);
    });
    if (early && first) ++first->count;
    if (early && !first) first = show_early_read(history_, versions_, read);
  }
  if (first) add(*std::move(first));
}

// Among anomalies with one name, keeps the one that refutes the weaker level, then the smaller one.
void Judge::add(ShownAnomaly anomaly) {
  set(anomaly.refutes, LevelStatus::kBroken);
  for (ShownAnomaly& known : verdict_.anomalies) {
    const bool alike =
        implies(known.refutes, anomaly.refutes) || implies(anomaly.refutes, known.refutes);
    if (known.name != anomaly.name || !alike) continue;
    const uint64_t count = std::max(known.count, anomaly.count);
    const bool weaker = known.refutes != anomaly.refutes && implies(known.refutes, anomaly.refutes);
    const bool smaller =
        known.refutes == anomaly.refutes && anomaly.shown.size() < known.shown.size();
    if (weaker || smaller) known = std::move(anomaly);
    known.count = count;
    return;
  }
  verdict_.anomalies.push_back(std::move(anomaly));
}

// Keeps a shortest cycle of each name, with the count of all cycles of that name.
std::vector<Circle> Judge::by_name(std::vector<Circle> circles) {
  std::vector<Circle> kept;
  for (Circle& circle : circles) {
    const auto same = std::find_if(kept.begin(), kept.end(), [&](const Circle& known) {
      return known.kind == circle.kind && known.along == circle.along;
    });
    if (same == kept.end()) {
      kept.push_back(std::move(circle));
      continue;
    }
    circle.count = ++same->count;
    if (circle.steps.size() < same->steps.size()) *same = std::move(circle);
  }
  return kept;
}

// A violated level stays violated, so no level is reported as satisfied together with an anomaly
// that it forbids.
void Judge::set(Level level, LevelStatus status) {
  for (const LevelInfo& other : isolation_levels()) {
    const bool follows =
        status == LevelStatus::kKept ? implies(level, other.level) : implies(other.level, level);
    if (follows && of(other.level) != LevelStatus::kBroken) of(other.level) = status;
  }
}

void Judge::decide(const LevelInfo& asked) {
  if (of(asked.level) != LevelStatus::kUndecided) return;
  LevelInfo level = asked;
  if (options_.defect.level == asked.level) level.strength = options_.defect.taken_for;
  LevelStatus status = LevelStatus::kUndecided;
  switch (level.strength) {
    case Strength::kReadUncommitted:
    case Strength::kReadCommitted: status = by_circles(level); break;
    case Strength::kMonotonicAtomicView:
    case Strength::kReadAtomic:
    case Strength::kCausal: status = by_visibility(level); break;
    case Strength::kPrefix:
    case Strength::kSnapshot:
    case Strength::kSerializable: status = by_order(level); break;
  }
  const bool open = level.strength < Strength::kPrefix && !versions_.open_reads().empty();
  if (open && status == LevelStatus::kKept) status = by_open_reads(level);
  if (status != LevelStatus::kUndecided) set(level.level, status);
}

LevelStatus Judge::by_circles(const LevelInfo& level) {
  const bool broken = shows_circle(circle_rule(level.strength, level.along));
  return broken ? LevelStatus::kBroken : LevelStatus::kKept;
}

bool Judge::shows_circle(const CircleRule& rule) {
  const auto circle = CircleSearch(history_, known_).smallest(rule);
  if (circle) add(show(history_, versions_, *circle));
  return circle.has_value();
}

// Resolves the ambiguous reads. The known dependencies must already satisfy `level`.
LevelStatus Judge::by_open_reads(const LevelInfo& level) {
  const OpenReadsVerdict found = search_open_reads(history_, versions_, level, options_.max_steps);
  if (found.status == LevelStatus::kBroken) {
    add(show_open_reads(history_, versions_, found.culprits, level));
  } else if (found.status == LevelStatus::kUndecided) {
    leave_undecided(fmt::format(
        "the bound on the search ended before it was known for {} which writes the reads of "
        "repeated values had found; the number of such reads is {}",
        level.name, versions_.open_reads().size()));
  }
  return found.status;
}

LevelStatus Judge::by_order(const LevelInfo& level) {
  WriteOrder writes(versions_, known_, level.strength, level.along);
  switch (writes.find_any(options_.max_steps)) {
    case WriteOrder::Outcome::kFound: return LevelStatus::kKept;
    case WriteOrder::Outcome::kContradiction:
      explain(level);
      if (verdict_.against(level.level) == nullptr) explain_part(level, writes);
      return LevelStatus::kBroken;
    case WriteOrder::Outcome::kImpossible: explain_part(level, writes); return LevelStatus::kBroken;
    case WriteOrder::Outcome::kGivenUp: break;
  }
  std::string why = fmt::format(
      "the bound of {} steps ended the search before an order of the writes was found for {}",
      options_.max_steps, level.name);
  if (const uint64_t pairs = writes.open_pairs(); pairs > 1) {
    why += fmt::format("; the order of at least {} pairs of writes was open", pairs);
  }
  if (const size_t reads = versions_.open_reads().size(); reads > 1) {
    why += fmt::format("; {} reads found values that several transactions wrote", reads);
  }
  leave_undecided(std::move(why));
  return LevelStatus::kUndecided;
}

// Shrinks the history to a few transactions with no valid order, which may show a direct cycle.
void Judge::explain_part(const LevelInfo& level, const WriteOrder& writes) {
  const History part =
      smallest_part(history_, level, writes.guilty(), writes.suspects(), options_.max_steps);
  std::vector<uint32_t> places;  // the index in history_ of each entry of `part`, ascending
  for (uint32_t i = 0; places.size() < part.size(); ++i) {
    if (history_.entries()[i].id == part.entries()[places.size()].id) places.push_back(i);
  }
  if (part.size() < history_.size()) {
    IsolationVerdict verdict = judge_isolation(part, {.only = level.level});
    for (ShownAnomaly& anomaly : verdict.anomalies) {
      for (ShownTransaction& one : anomaly.shown) one.entry = places[one.entry];
      if (implies(level.level, anomaly.refutes)) add(std::move(anomaly));
    }
    if (verdict_.against(level.level) != nullptr) return;
  }
  ShownAnomaly anomaly = unorderable(
      level, fmt::format("no order of these {} transactions explains what they read", part.size()));
  for (uint32_t i = 0; i < part.size(); ++i) anomaly.shown.push_back({.entry = places[i]});
  add(std::move(anomaly));
}

// Finds the weakest level whose inferred edges form a cycle, and reports that cycle.
void Judge::explain(const LevelInfo& level) {
  show_known_circles();
  if (history_.size() > kLargeHistory && verdict_.against(level.level) != nullptr) return;
  // If a level has a valid order, neither it nor a level that it implies has a cycle. Finding an
  // order for strong snapshot isolation is cheaper than running inference for each of those levels.
  const bool has_snapshots = level.strength == Strength::kSerializable &&
                             WriteOrder(versions_, known_, Strength::kSnapshot, Along::kTime)
                                     .find(options_.max_steps / 20) == WriteOrder::Outcome::kFound;
  for (const LevelInfo& weaker : isolation_levels()) {
    if (weaker.strength < Strength::kPrefix || !implies(level.level, weaker.level)) continue;
    if (verdict_.against(weaker.level) != nullptr) return;
    if (of(weaker.level) == LevelStatus::kKept) continue;
    if (has_snapshots && weaker.strength <= Strength::kSnapshot) continue;
    WriteOrder writes(versions_, known_, weaker.strength, weaker.along);
    if (writes.find(0) != WriteOrder::Outcome::kContradiction) continue;
    set(weaker.level, LevelStatus::kBroken);
    // Inferred rw edges explain more than inferred ww edges, so try without the latter first.
    for (const bool with_writes : {false, true}) {
      if (verdict_.against(weaker.level) == nullptr) {
        show_concluded_circles(writes.concluded(with_writes), weaker);
      }
    }
  }
}

void Judge::show_known_circles() {
  if (std::exchange(known_are_shown_, true)) return;
  CircleSearch search(history_, known_);
  for (const Circle& circle :
       by_name(search.find(Strength::kSerializable, Along::kNothing, Along::kTime))) {
    add(show(history_, versions_, circle));
  }
}

// Edges inferred under `level` refute no weaker level, whatever the shape of their cycle.
void Judge::show_concluded_circles(const OrderGraph& graph, const LevelInfo& level) {
  const AnomalyKind mildest = level.strength == Strength::kSerializable ? AnomalyKind::kAdjacentAnti
                                                                        : AnomalyKind::kSingleAnti;
  CircleSearch search(history_, graph);
  std::vector<Circle> circles;
  if (level.strength == Strength::kPrefix) {
    // Snapshot isolation forbids a strict superset of these cycles.
    auto circle = search.smallest(circle_rule(Strength::kPrefix, level.along));
    if (!circle) circle = search.smallest(circle_rule(Strength::kReadCommitted, level.along));
    if (circle) circles.push_back(std::move(*circle));
  } else {
    circles = search.find(level.strength, level.along, level.along);
  }
  for (Circle& circle : circles) {
    circle.kind = std::max(circle.kind, mildest);
    circle.along = level.along;
  }
  for (const Circle& circle : by_name(std::move(circles))) {
    ShownAnomaly anomaly = show(history_, versions_, circle);
    anomaly.refutes = level.level;
    add(std::move(anomaly));
  }
}

LevelStatus Judge::by_visibility(const LevelInfo& level) {
  // Transitive visibility needs a topological order of the transactions; direct reads do not.
  const bool through_others = level.strength == Strength::kCausal;
  const CircleRule reads = circle_rule(Strength::kReadCommitted, level.along);
  if (through_others && shows_circle(reads)) return LevelStatus::kBroken;
  const VisibleOrder order = visible_order(history_, versions_, known_, level);
  std::optional<Circle> circle;
  if (!order.contradiction) {
    circle = CircleSearch(history_, order.graph).smallest(reads);
    if (!circle) return LevelStatus::kKept;
  }
  // Prefer a cycle that read committed also forbids.
  if (!through_others && shows_circle(reads)) return LevelStatus::kBroken;
  ShownAnomaly anomaly =
      show(history_, versions_,
           circle ? *circle : seen_and_missed(history_, known_, level, *order.contradiction));
  if (circle) {
    const AnomalyInfo& info = info_of(AnomalyKind::kUnorderable);
    anomaly.kind = info.kind;
    anomaly.name = info.name;
    anomaly.gloss = info.gloss;
  }
  anomaly.refutes = level.level;
  add(std::move(anomaly));
  return LevelStatus::kBroken;
}

}  // namespace

std::vector<IsolationLevel> IsolationVerdict::kept() const {
  std::vector<Level> all;
  for (const LevelInfo& level : isolation_levels()) {
    if (of(level.level) == LevelStatus::kKept) all.push_back(level.level);
  }
  return strongest(all);
}

std::vector<IsolationLevel> IsolationVerdict::broken() const {
  std::vector<Level> all;
  for (const LevelInfo& level : isolation_levels()) {
    if (of(level.level) == LevelStatus::kBroken) all.push_back(level.level);
  }
  return weakest(all);
}

const ShownAnomaly* IsolationVerdict::against(IsolationLevel level) const {
  for (const ShownAnomaly& anomaly : anomalies) {
    if (implies(level, anomaly.refutes)) return &anomaly;
  }
  return nullptr;
}

uint64_t default_isolation_steps(const History& history) {
  constexpr uint64_t kSearchStepsOfStep = 300;
  const uint64_t steps = std::max(history.parts().steps.size(), history.size());
  return std::max(IsolationOptions().max_steps, kSearchStepsOfStep * steps);
}

IsolationVerdict judge_isolation(const History& history, const IsolationOptions& options) {
  return Judge(history, options).judge();
}

}  // namespace seedbed
