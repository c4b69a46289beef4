// Proves again that a level is kept: transactions are carried out in the order of the certificate,
// and find what the history says.
#include "sim/check/isolation/verifier/facts.h"

namespace seedbed {
namespace {

constexpr uint64_t kMostWork = 400'000'000;

// Each transaction once, and in an order that fits clients and time.
class Replayed {
 public:
  Replayed(const Facts& facts, const IsolationCertificate& certificate)
      : level_(info_of(certificate.level)), wrote_at_(facts.size(), kNever) {
    const bool two_moments =
        level_.strength == Strength::kPrefix || level_.strength == Strength::kSnapshot;
    std::vector<uint32_t> read_at(facts.size(), kNever);
    EventIndex latest{};                   // who read last began then
    std::map<NodeId, uint32_t> latest_of;  // of each client: the last that read, by its place
    for (uint32_t i = 0; i < certificate.order.size(); ++i) {
      const auto& moment = certificate.order[i];
      const uint32_t one = facts.transaction(moment.id);
      const Entry& entry = facts.entry(one);
      demand(entry.is_transaction() && entry.outcome() != Outcome::kFail,
             fmt::format("{} did not happen", moment.id));
      if (moment.reads || !two_moments) {
        demand(read_at[one] == kNever, fmt::format("{} is there twice", moment.id));
        read_at[one] = i;
        latest = std::max(latest, entry.invoked);
        uint32_t& last = latest_of.try_emplace(entry.client, one).first->second;
        last = std::max(last, one);
      }
      if (moment.reads) continue;
      demand(read_at[one] != kNever && wrote_at_[one] == kNever,
             fmt::format("{} writes before it reads, or twice", moment.id));
      wrote_at_[one] = i;
      writes_.push_back({one, read_at[one]});
      const bool in_session =
          !entry.ok() || level_.along < Along::kSessions || latest_of[entry.client] <= one;
      const bool in_time = !entry.ok() || level_.along < Along::kTime || latest <= entry.returned;
      demand(in_session && in_time,
             fmt::format("{} comes after a transaction that began later", moment.id));
    }
    for (uint32_t i = 0; i < facts.size(); ++i) {
      demand(!facts.entry(i).ok() || facts.steps(i).empty() || wrote_at_[i] != kNever,
             fmt::format("{} is missing", facts.entry(i).id));
    }
  }

  struct Write {
    uint32_t transaction = 0;
    uint32_t read_at = 0;
  };
  const std::vector<Write>& writes() const { return writes_; }
  uint32_t wrote_at(uint32_t one) const { return wrote_at_[one]; }

  static constexpr uint32_t kNever = ~0u;

 private:
  const LevelInfo& level_;
  std::vector<uint32_t> wrote_at_;
  std::vector<Write> writes_;
};

struct Stored {
  uint32_t at = 0;
  ValueId value = kNoValue;
  uint32_t writer = 0;
  const Step* step = nullptr;
};
using Contents = std::map<ValueId, std::vector<Stored>>;

// The writes of a key that precede a moment.
std::span<const Stored> written_before(const Contents& store, ValueId key, uint32_t before) {
  const auto found = store.find(key);
  if (found == store.end()) return {};
  const std::vector<Stored>& all = found->second;
  return {all.begin(), std::partition_point(all.begin(), all.end(),
                                            [&](const Stored& one) { return one.at < before; })};
}

// All writes of each key, in the order of the certificate. Up to read committed, no read depends
// on where the beginning stands among the writes of a register.
Contents contents_of(const Facts& facts, const Replayed& order, const LevelInfo& level) {
  const bool any_order = level.strength <= Strength::kReadCommitted;
  Contents store;
  for (const Replayed::Write& write : order.writes()) {
    const uint32_t one = write.transaction;
    for (const Step& step : facts.steps(one)) {
      if (!is_update(step)) continue;
      std::vector<Stored>& stored = store[step.key];
      demand(any_order || !stored.empty() || one == 0 || !facts.has_beginning(step.key),
             fmt::format("{} writes before the beginning", facts.entry(one).id));
      stored.push_back({order.wrote_at(one), step.value, one, &step});
    }
  }
  return store;
}

// An order says nothing about inserts, deletes and predicates. A transaction of unknown outcome has
// a placeholder for each write that follows the beginning (written_again.h).
void demand_known_steps(const Facts& facts) {
  for (uint32_t one = 0; one < facts.size(); ++one) {
    if (facts.entry(one).outcome() == Outcome::kFail) continue;
    int64_t unknown = 0;
    for (const Step& step : facts.steps(one)) {
      if (!is_update(step) && step.kind != StepKind::kRead) ++unknown;
      if (is_update(step) && !facts.entry(one).ok() && facts.has_beginning(step.key)) --unknown;
      const bool as_register = step.kind == StepKind::kWrite || step.found == Found::kValue;
      demand(!as_register || !facts.is_list(step.key), "a key is both a list and a register");
    }
    demand(unknown <= 0, fmt::format("{} does something else than to read, write and append",
                                     facts.entry(one).id));
  }
}

// Registers are written in the order that the store says.
void follow_versions(const Facts& facts, const Replayed& order) {
  std::map<ValueId, uint64_t> latest;
  for (const Replayed::Write& write : order.writes()) {
    const std::optional<uint64_t>& version = facts.entry(write.transaction).version;
    if (!version) continue;
    for (const Step& step : facts.steps(write.transaction)) {
      if (step.kind != StepKind::kWrite || facts.is_list(step.key)) continue;
      uint64_t& last = latest.try_emplace(step.key, *version).first->second;
      demand(*version >= last,
             fmt::format("{} writes after a later version", facts.entry(write.transaction).id));
      last = *version;
    }
  }
}

// Whether a read returns the state after `seen`, changed by the reader's `own` writes.
bool finds(const Facts& facts, const Step& read, std::span<const Stored> seen, const Content& own) {
  const Content found = facts.found(read);
  if (facts.is_list(read.key)) {
    Content expected;
    for (const Stored& one : seen) expected.push_back(one.value);
    expected.insert(expected.end(), own.begin(), own.end());
    return found == expected;
  }
  if (!own.empty()) return found == Content{own.back()};
  if (seen.empty()) return facts.is_initial(found);
  if (found.empty()) return seen.back().writer == 0 && facts.has_beginning(read.key);
  return found.front() == seen.back().value;
}

void replay(const Facts& facts, const Replayed& order, const Contents& store,
            const LevelInfo& level) {
  for (const Replayed::Write& write : order.writes()) {
    const uint32_t one = write.transaction;
    std::map<ValueId, Content> own;
    for (const Step& step : facts.steps(one)) {
      const std::span<const Stored> seen = written_before(store, step.key, write.read_at);
      const size_t before_commit = written_before(store, step.key, order.wrote_at(one)).size();
      // Appends that were read stand right behind the snapshot.
      const bool exclusive = is_update(step) ? level.strength == Strength::kSnapshot
                                             : facts.is_list(step.key) && facts.entry(one).ok() &&
                                                   !own[step.key].empty();
      demand(
          !exclusive || seen.size() == before_commit,
          fmt::format("another transaction wrote the same key while {} ran", facts.entry(one).id));
      if (is_update(step)) own[step.key].push_back(step.value);
      if (step.kind != StepKind::kRead || !facts.entry(one).ok()) continue;
      demand(finds(facts, step, seen, own[step.key]),
             fmt::format("{} would have found something else", facts.entry(one).id));
    }
  }
}

// Without its aborted elements, the longest read of a list has the appends of one transaction after
// those of the other, in the order of the certificate.
void demand_no_interleaving(const Facts& facts, ValueId key, std::span<const Stored> stored) {
  std::map<ValueId, size_t> copies;
  Content pending;  // of the transaction at hand: appends that the list has not shown yet
  for (const ValueId element : facts.longest(key)) {
    if (++copies[element] > facts.writers(key, element).size()) continue;
    if (pending.empty() && !stored.empty()) {
      pending = facts.written(stored.front().writer, key);
      stored = stored.subspan(pending.size());
    }
    const auto append = std::find(pending.begin(), pending.end(), element);
    demand(append != pending.end(),
           fmt::format("{} was found in another order", facts.history().text(key)));
    pending.erase(append);
  }
}

// Read uncommitted: whatever was read was written, and writes do not interleave.
void demand_written(const Facts& facts, const Replayed& order, const Contents& store) {
  for (uint32_t one = 0; one < facts.size(); ++one) {
    for (const Step& step : facts.steps(one)) {
      if (step.kind != StepKind::kRead || !facts.entry(one).ok()) continue;
      const bool list = facts.is_list(step.key);
      const Content found = facts.found(step);
      if (!list && facts.is_initial(found)) continue;
      std::map<ValueId, size_t> copies;
      for (const ValueId value : found) {
        demand(++copies[value] <= facts.writers(step.key, value).size() +
                                      facts.failed_writers(step.key, value).size(),
               fmt::format("{} found what nobody wrote", facts.entry(one).id));
      }
      const std::vector<uint32_t> sources = facts.observed(one, step).sources;
      if (list || sources.size() != 1) continue;
      demand(order.wrote_at(sources[0]) != Replayed::kNever,
             fmt::format("{} is missing", facts.entry(sources[0]).id));
    }
  }
  for (const ValueId key : facts.lists()) {
    demand_no_interleaving(facts, key, written_before(store, key, Replayed::kNever));
  }
}

// Levels that have no moment at which all was read: whatever was found had been written before, and
// whoever a reader had seen, had written nothing that it missed.
class Visible {
 public:
  Visible(const Facts& facts, const Replayed& order, const Contents& store,
          const IsolationCertificate& certificate)
      : facts_(facts),
        order_(order),
        store_(store),
        level_(info_of(certificate.level)),
        reads_(facts.size()) {
    for (const IsolationCertificate::Source& source : certificate.sources) {
      chosen_[{facts.transaction(source.reader), source.step}] = facts.transaction(source.writer);
    }
  }

  void check() {
    for (uint32_t one = 0; one < facts_.size(); ++one) {
      for (const Step& step : facts_.steps(one)) {
        if (step.kind != StepKind::kRead || !facts_.entry(one).ok()) continue;
        facts_.is_list(step.key) ? read_list(one, step) : read_register(one, step);
      }
    }
    if (level_.strength < Strength::kMonotonicAtomicView) return;
    for (uint32_t one = 0; one < facts_.size(); ++one) {
      if (!facts_.entry(one).ok()) continue;
      demand_own_writes(one);
      if (!reads_[one].empty()) see(one);
    }
  }

 private:
  struct Read {
    ValueId key = kNoValue;
    std::optional<uint32_t> from;  // nullopt: the initial state
  };

  std::span<const Stored> stored(ValueId key) const {
    return written_before(store_, key, Replayed::kNever);
  }
  void demand_committed(bool holds, uint32_t reader) const {
    if (holds) return;
    throw Refused{fmt::format("{} found what was not there yet", facts_.entry(reader).id)};
  }

  void read_list(uint32_t one, const Step& step) {
    const Content found = facts_.found(step);
    const std::span<const Stored> all = stored(step.key);
    const auto same = [](ValueId value, const Stored& append) { return value == append.value; };
    demand(found.size() <= all.size() && std::equal(found.begin(), found.end(), all.begin(), same),
           fmt::format("{} found a list in another order", facts_.entry(one).id));
    size_t size = found.size();
    for (; size > 0 && all[size - 1].writer == one; --size) {
      demand_committed(all[size - 1].step < &step, one);
    }
    if (level_.strength >= Strength::kMonotonicAtomicView) {
      demand(found.size() - size == facts_.written(one, step.key, &step).size(),
             fmt::format("{} misses its own write", facts_.entry(one).id));
    }
    Read& read = reads_[one].emplace_back(Read{.key = step.key});
    if (size == 0) return;
    read.from = all[size - 1].writer;
    const bool is_final = size == all.size() || all[size].writer != read.from;
    demand_committed(is_final && all[size - 1].at < order_.wrote_at(one), one);
  }

  void read_register(uint32_t one, const Step& step) {
    const Observed seen = facts_.observed(one, step);
    if (seen.kind == Observed::Kind::kOwn) return;
    Read& read = reads_[one].emplace_back(Read{.key = step.key});
    if (seen.kind == Observed::Kind::kInitial) return;
    demand_committed(!seen.sources.empty(), one);
    const auto chosen = chosen_.find({one, &step - facts_.steps(one).data()});
    read.from = chosen == chosen_.end() ? seen.sources.front() : chosen->second;
    demand_committed(std::count(seen.sources.begin(), seen.sources.end(), *read.from) == 1 &&
                         order_.wrote_at(*read.from) < order_.wrote_at(one),
                     one);
  }

  void demand_own_writes(uint32_t one) const {
    std::set<ValueId> keys;
    for (const Step& step : facts_.steps(one)) {
      if (step.kind != StepKind::kWrite || !keys.insert(step.key).second) continue;
      demand(!misses_own_write(facts_, one, step.key),
             fmt::format("{} misses its own write", facts_.entry(one).id));
    }
  }

  void see(uint32_t reader) {
    std::set<uint32_t> seen;
    if (level_.strength >= Strength::kReadAtomic) {
      look(reader, &seen);
      std::vector<uint32_t> open(seen.begin(), seen.end());
      while (level_.strength == Strength::kCausal && !open.empty()) {
        const uint32_t one = open.back();
        open.pop_back();
        std::set<uint32_t> more;
        look(one, &more);
        for (const uint32_t other : more) {
          if (seen.insert(other).second) open.push_back(other);
        }
      }
    }
    for (const Read& read : reads_[reader]) {
      for (const Stored& write : stored(read.key)) {
        if ((work_ += 1) > kMostWork) throw TooLarge();
        const bool newer = !read.from || write.at > order_.wrote_at(*read.from);
        if (write.writer == reader || !newer || !seen.contains(write.writer)) continue;
        throw Refused{fmt::format("{} misses what {} wrote, and had seen it",
                                  facts_.entry(reader).id, facts_.entry(write.writer).id)};
      }
      if (read.from) seen.insert(*read.from);
    }
  }

  // From whom it read, and what its client had done before.
  void look(uint32_t one, std::set<uint32_t>* seen) {
    for (const Read& read : reads_[one]) {
      if (read.from) seen->insert(*read.from);
    }
    if (level_.along < Along::kSessions) return;
    for (uint32_t other = 0; other < one; ++other) {
      if ((work_ += 1) > kMostWork) throw TooLarge();
      const Entry& entry = facts_.entry(other);
      if (entry.client == facts_.entry(one).client && entry.ok()) seen->insert(other);
    }
  }

  const Facts& facts_;
  const Replayed& order_;
  const Contents& store_;
  const LevelInfo& level_;
  std::map<std::pair<uint32_t, uint64_t>, uint32_t> chosen_;  // by reader and step: the source
  std::vector<std::vector<Read>> reads_;                      // of each transaction, in order
  uint64_t work_ = 0;
};

}  // namespace

uint64_t verify_order(const Facts& facts, const IsolationCertificate& certificate) {
  const LevelInfo& level = info_of(certificate.level);
  const Replayed order(facts, certificate);
  demand_known_steps(facts);
  follow_versions(facts, order);
  const Contents store = contents_of(facts, order, level);
  if (level.strength == Strength::kReadUncommitted) {
    demand_written(facts, order, store);
  } else if (level.strength < Strength::kPrefix) {
    Visible(facts, order, store, certificate).check();
  } else {
    replay(facts, order, store, level);
  }
  return order.writes().size();
}

}  // namespace seedbed
