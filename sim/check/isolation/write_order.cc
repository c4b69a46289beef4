#include "sim/check/isolation/write_order.h"

#include <algorithm>

#include "sim/check/isolation/order_repair.h"
#include "sim/check/isolation/write_search.h"

namespace seedbed {
namespace {

// Versions and reads are processed in batches of this size, to bound memory.
constexpr uint32_t kNumbersAtOnce = 2048;
constexpr uint32_t kMostConcluded = 30'000;
// The steps per write needed to repair the first guess for a valid history, with a margin.
constexpr uint64_t kRepairStepsOfWrite = 400;

std::vector<uint32_t> ranks(const std::vector<uint32_t>& order) {
  std::vector<uint32_t> rank(order.size());
  for (uint32_t i = 0; i < order.size(); ++i) rank[order[i]] = i;
  return rank;
}

}  // namespace

WriteOrder::WriteOrder(const Versions& versions, const OrderGraph& known, Strength strength,
                       Along along)
    : versions_(versions),
      known_(known),
      strength_(strength),
      along_(along),
      rule_(moment_rule(strength)),
      nodes_(known.transactions() * rule_.moments + known.nodes() - known.transactions()),
      known_arcs_(arcs_of(known, rule_, along)),
      keys_(written_keys(versions, strength)) {
  for (const WrittenKey& key : keys_) {
    numbers_ += static_cast<uint32_t>(key.versions.size() + key.open.size());
  }
}

WriteOrder::Outcome WriteOrder::find_any(uint64_t max_steps) {
  const uint64_t trial_steps =
      std::clamp(kRepairStepsOfWrite * numbers_, max_steps / 20, max_steps);
  for (const Along along : {Along::kTime, Along::kSessions}) {
    if (along <= along_ || keys_.empty()) continue;
    WriteOrder more(versions_, known_, strength_, along);
    if (more.find(trial_steps) != Outcome::kFound) continue;
    rank_ = std::move(more.rank_);
    return Outcome::kFound;
  }
  return find(max_steps);
}

WriteOrder::Outcome WriteOrder::find(uint64_t max_steps) {
  while (true) {
    const MomentGraph graph(nodes_, all_arcs());
    const std::vector<uint32_t> order = graph.order_by(guessed_times());
    if (order.empty()) return nodes_ == 0 ? Outcome::kFound : Outcome::kContradiction;
    const std::vector<uint32_t> rank = ranks(order);
    if (std::all_of(keys_.begin(), keys_.end(),
                    [&](const WrittenKey& key) { return fits(key, rank); })) {
      rank_ = rank;
      return Outcome::kFound;
    }
    if (rounds_.empty() && versions_.open_reads().empty()) {
      const Outcome outcome = repair(rank, max_steps);
      // Inference explains a small history better, but is too slow for a very large one.
      const uint32_t many = outcome == Outcome::kImpossible ? kNumbersAtOnce : kMostConcluded;
      if (outcome == Outcome::kFound || numbers_ > many) return outcome;
    }
    if (!can_conclude(max_steps)) return Outcome::kGivenUp;
    if (conclude(graph, order)) {
      conclusions_.clear();
      for (const WrittenKey& key : keys_) write_down(key, rank);
      rounds_.push_back(conclusions_);
      continue;
    }
    if (std::any_of(keys_.begin(), keys_.end(),
                    [](const WrittenKey& key) { return key.is_impossible(); })) {
      return Outcome::kImpossible;
    }
    return search(rank, max_steps);
  }
}

// The first guess is usually nearly valid, so it can be repaired without inference.
WriteOrder::Outcome WriteOrder::repair(const std::vector<uint32_t>& rank, uint64_t max_steps) {
  OrderRepair repair(keys_, rule_, rank, known_arcs_);  // nothing has been inferred yet
  const ChoiceSearch::Outcome outcome = repair.run(max_steps);
  open_pairs_ = repair.pairs();
  switch (outcome) {
    case ChoiceSearch::Outcome::kFound: rank_ = repair.rank(); return Outcome::kFound;
    case ChoiceSearch::Outcome::kGivenUp: return Outcome::kGivenUp;
    case ChoiceSearch::Outcome::kImpossible: break;
  }
  for (const uint32_t node : repair.guilty()) {
    const uint32_t transaction = node / rule_.moments;
    const bool is_new = guilty_.empty() || guilty_.back() != transaction;
    if (transaction < known_.transactions() && is_new) guilty_.push_back(transaction);
  }
  for (const uint32_t node : repair.last_cycle()) {
    if (node / rule_.moments < known_.transactions()) suspects_.push_back(node / rule_.moments);
  }
  return Outcome::kImpossible;
}

// Estimates the time of each moment. Waypoints come as early as possible. A transaction of unknown
// outcome commits just before the first read of its writes, or else last.
std::vector<uint64_t> WriteOrder::guessed_times() const {
  std::vector<uint64_t> when(nodes_, 0);
  for (uint32_t one = 0; one < known_.transactions(); ++one) {
    if (rule_.moments == 2) when[one * 2] = versions_.began(one);
    when[one * rule_.moments + rule_.moments - 1] = versions_.ended(one);
  }
  for (const Versions::Key& key : versions_.keys()) {
    for (const Versions::Read& read : versions_.reads(key)) {
      if (read.found == Versions::kInitial) continue;
      const uint32_t writer = versions_.writes()[read.found].writer;
      if (versions_.ended(writer) != Versions::kNever) continue;
      uint64_t& written = when[writer * rule_.moments + rule_.moments - 1];
      written = std::min(written, when[read.reader * rule_.moments]);
    }
  }
  for (uint32_t one = 0; rule_.moments == 2 && one < known_.transactions(); ++one) {
    if (versions_.ended(one) == Versions::kNever) when[one * 2] = when[one * 2 + 1];
  }
  return when;
}

// Whether `rank` gives a valid version order for `key`. The first guess usually does.
bool WriteOrder::fits(const WrittenKey& key, const std::vector<uint32_t>& rank) const {
  const std::vector<uint32_t> sorted = in_order(key, rank);
  std::vector<Conclusion> pair;
  for (size_t i = 1; i < sorted.size(); ++i) add_pair(key, sorted[i - 1], sorted[i], &pair);
  const std::vector<Arc> arcs = this->arcs(pair);
  return std::all_of(arcs.begin(), arcs.end(),
                     [&](const Arc& arc) { return rank[arc.from] < rank[arc.to]; }) &&
         std::all_of(key.open.begin(), key.open.end(), [&](const WrittenKey::OpenRead& read) {
           return finds_source(key, read, sorted, rank);
         });
}

// Whether the last version before `read` is one of its candidate sources.
bool WriteOrder::finds_source(const WrittenKey& key, const WrittenKey::OpenRead& read,
                              const std::vector<uint32_t>& sorted,
                              const std::vector<uint32_t>& rank) const {
  const uint32_t its_moment = rank[rule_.arc(read.reader, 0, EdgeKind::kAnti).from];
  const auto last = std::find_if(sorted.rbegin(), sorted.rend(), [&](uint32_t version) {
    const uint32_t writer = key.versions[version].writer;
    return writer != read.reader && rank[rule_.arc(0, writer, EdgeKind::kAnti).to] < its_moment;
  });
  return last != sorted.rend() &&
         std::find(read.sources.begin(), read.sources.end(), *last) != read.sources.end();
}

std::vector<uint32_t> WriteOrder::in_order(const WrittenKey& key,
                                           const std::vector<uint32_t>& rank) const {
  std::vector<uint32_t> sorted(key.versions.size());
  for (uint32_t i = 0; i < sorted.size(); ++i) sorted[i] = i;
  const auto moment = [&](uint32_t version) {
    return rank[rule_.arc(0, key.versions[version].writer, EdgeKind::kAnti).to];
  };
  std::sort(sorted.begin(), sorted.end(),
            [&](uint32_t a, uint32_t b) { return moment(a) < moment(b); });
  return sorted;
}

// A round of inference walks the whole graph for every kNumbersAtOnce versions and reads. That is
// quadratic, so the bound on the search limits it, too.
bool WriteOrder::can_conclude(uint64_t max_steps) const {
  constexpr uint64_t kAlwaysAllowed = 200'000'000;
  constexpr uint64_t kStepsOfNode = 3;
  const uint64_t walks = numbers_ / kNumbersAtOnce + 1;
  return walks * nodes_ * kStepsOfNode <= std::max(max_steps, kAlwaysAllowed);
}

bool WriteOrder::conclude(const MomentGraph& graph, const std::vector<uint32_t>& order) {
  bool news = false;
  for (uint32_t first = 0; first < numbers_; first += kNumbersAtOnce) {
    const uint32_t count = std::min(kNumbersAtOnce, numbers_ - first);
    const Marks marks = mark(first, count, graph, order);
    for (WrittenKey& key : keys_) {
      news = order_versions(first, count, marks, &key) || news;
      order_reads(first, count, marks, &key);
    }
  }
  for (WrittenKey& key : keys_) news = key.narrow() || news;
  return news;
}

// Each version has two marks: at the source of its ww edges, and at its readers. An open read has
// one. All first marks precede all second marks, so that a word holds one kind.
Marks WriteOrder::mark(uint32_t first, uint32_t count, const MomentGraph& graph,
                       const std::vector<uint32_t>& order) const {
  std::vector<Mark> marks;
  const auto add = [&](uint32_t node, uint32_t number, uint32_t which) {
    if (number - first < count) marks.push_back({node, number - first + which * count});
  };
  for (const WrittenKey& key : keys_) {
    for (uint32_t i = 0; i < key.versions.size(); ++i) {
      const WrittenKey::Version& version = key.versions[i];
      add(rule_.arc(version.writer, 0, EdgeKind::kWrite).from, key.first + i, 0);
      for (const uint32_t reader : version.readers) {
        add(rule_.arc(reader, 0, EdgeKind::kAnti).from, key.first + i, 1);
      }
    }
    for (const WrittenKey::OpenRead& read : key.open) {
      add(rule_.arc(read.reader, 0, EdgeKind::kAnti).from, read.number, 0);
    }
  }
  return Marks(graph, order, marks, count * 2);
}

// Infers that writer A precedes writer B if A reaches B or a reader of B's version. Returns true if
// it inferred anything new.
bool WriteOrder::order_versions(uint32_t first, uint32_t count, const Marks& marks,
                                WrittenKey* key) const {
  bool news = false;
  const auto size = static_cast<uint32_t>(key->versions.size());
  // The range of this key's versions that `marks` covers.
  const uint32_t begin = std::max(first, key->first) - key->first;
  const uint32_t end = std::min(size, std::max(first + count, key->first) - key->first);
  for (uint32_t one = 0; one < size && begin < end; ++one) {
    const uint32_t written = rule_.arc(0, key->versions[one].writer, EdgeKind::kWrite).to;
    const uint32_t missed = rule_.arc(0, key->versions[one].writer, EdgeKind::kAnti).to;
    for (uint32_t other = begin; other < end;) {
      const uint32_t at_once = std::min(end - other, 64 - other % 64);
      const uint32_t number = key->first + other - first;
      uint64_t later = marks.ahead_from(written, number) | marks.ahead_from(missed, count + number);
      later &= ~uint64_t{0} >> (64 - at_once);
      if (one - other < at_once) later &= ~(uint64_t{1} << (one - other));
      news |= key->later[one].add_bits(other, later);
      other += at_once;
    }
  }
  return news;
}

void WriteOrder::order_reads(uint32_t first, uint32_t count, const Marks& marks,
                             WrittenKey* key) const {
  for (WrittenKey::OpenRead& read : key->open) {
    const uint32_t its_number = read.number - first;
    const uint32_t its_moment = rule_.arc(read.reader, 0, EdgeKind::kAnti).from;
    for (uint32_t version = 0; version < key->versions.size(); ++version) {
      const uint32_t number = key->first + version - first;
      const uint32_t written = rule_.arc(key->versions[version].writer, 0, EdgeKind::kRead).from;
      if (number < count && marks.is_ahead(its_moment, number)) read.later.add(version);
      if (its_number < count && marks.is_ahead(written, its_number)) read.earlier.add(version);
    }
  }
}

// Records edges only to each version's immediate successors; the rest follow by transitivity.
void WriteOrder::write_down(const WrittenKey& key, const std::vector<uint32_t>& rank) {
  const std::vector<uint32_t> sorted = in_order(key, rank);
  for (const WrittenKey::ClosedRead& read : key.closed) {
    const uint32_t writer = key.versions[read.source].writer;
    conclusions_.push_back({writer, writer, {read.reader, EdgeKind::kRead, key.key}});
  }
  VersionSet left(key.versions.size());  // later versions not yet implied by a recorded pair
  for (uint32_t one = 0; one < key.versions.size(); ++one) {
    left = key.later[one];
    for (const uint32_t other : sorted) {
      if (!left.has(other)) continue;
      add_pair(key, one, other, &conclusions_);
      left.remove(other);
      left.remove(key.later[other]);
      if (left.empty()) break;
    }
  }
}

void WriteOrder::add_pair(const WrittenKey& key, size_t one, size_t other,
                          std::vector<Conclusion>* to) const {
  key.each_before(one, other, [&](uint32_t from, uint32_t writer, EdgeKind kind) {
    to->push_back({key.versions[one].writer, from, {writer, kind, key.key}});
  });
}

std::vector<Arc> WriteOrder::arcs(const std::vector<Conclusion>& conclusions) const {
  std::vector<Arc> arcs;
  arcs.reserve(conclusions.size());
  for (const Conclusion& one : conclusions) {
    arcs.push_back(rule_.arc(one.from, one.edge.to, one.edge.kind));
  }
  return arcs;
}

std::vector<Arc> WriteOrder::all_arcs() const {
  std::vector<Arc> all = known_arcs_;
  const std::vector<Arc> concluded = arcs(conclusions_);
  all.insert(all.end(), concluded.begin(), concluded.end());
  return all;
}

WriteOrder::Outcome WriteOrder::search(const std::vector<uint32_t>& rank, uint64_t max_steps) {
  WriteSearch search(keys_, rule_, rank);
  open_pairs_ = search.open_pairs();
  switch (search.run(all_arcs(), max_steps)) {
    case ChoiceSearch::Outcome::kImpossible: return Outcome::kImpossible;
    case ChoiceSearch::Outcome::kGivenUp: return Outcome::kGivenUp;
    case ChoiceSearch::Outcome::kFound: break;
  }
  rank_ = search.rank();
  return Outcome::kFound;
}

std::vector<WriteOrder::Moment> WriteOrder::order() const {
  std::vector<Moment> order;
  for (uint32_t i = 0; i < known_.transactions(); ++i) {
    if (!versions_.happened(i)) continue;
    if (rule_.moments == 2) order.push_back({i, true});
    order.push_back({i, false});
  }
  const auto place = [&](const Moment& one) {
    return rank_[one.transaction * rule_.moments + (rule_.moments == 2 && !one.reads ? 1 : 0)];
  };
  std::sort(order.begin(), order.end(),
            [&](const Moment& a, const Moment& b) { return place(a) < place(b); });
  return order;
}

OrderGraph WriteOrder::concluded(bool with_writes) const {
  std::vector<Conclusion> wanted = conclusions_;
  if (!with_writes) {
    std::erase_if(wanted, [](const Conclusion& one) { return one.edge.kind == EdgeKind::kWrite; });
  }
  return after_rounds(0, wanted);
}

OrderGraph WriteOrder::after_rounds(size_t rounds, const std::vector<Conclusion>& assumed) const {
  OrderGraph graph = known_.reopened();
  if (rounds > 0) {
    for (const Conclusion& one : rounds_[rounds - 1]) graph.add(one.from, one.edge);
  }
  for (const Conclusion& one : assumed) graph.add(one.from, one.edge);
  graph.seal();
  return graph;
}

std::vector<WriteOrder::Conclusion> WriteOrder::assume(uint32_t key, uint32_t first,
                                                       uint32_t second) const {
  std::vector<Conclusion> conclusions;
  for (const WrittenKey& held : keys_) {
    if (held.key != key) continue;
    size_t one = 0;
    size_t other = 0;
    for (size_t i = 0; i < held.versions.size(); ++i) {
      if (held.versions[i].writer == first) one = i;
      if (held.versions[i].writer == second) other = i;
    }
    add_pair(held, one, other, &conclusions);
  }
  return conclusions;
}

}  // namespace seedbed
