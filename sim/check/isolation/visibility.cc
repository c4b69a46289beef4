#include "sim/check/isolation/visibility.h"

#include <algorithm>
#include <map>

#include "sim/core/check.h"

namespace seedbed {
namespace {

// Sessions are processed in batches of this size, to bound the memory of the vector clocks.
constexpr uint32_t kSessionsAtOnce = 64;

bool counts(const Versions& versions, const Versions::Write& write) {
  return write.last && !write.unclear && versions.happened(write.writer);
}

}  // namespace

Visibility::Visibility(const History& history, const Versions& versions)
    : history_(history),
      versions_(versions),
      first_read_(history.size() + 1, 0),
      first_write_(history.size() + 1, 0) {
  // Counting sorts: keys come in order, so that the writes of each transaction are sorted by key.
  for (const Versions::Key& key : versions.keys()) {
    for (const Versions::Read& read : versions.reads(key)) ++first_read_[read.reader + 1];
    for (const Versions::Write& write : versions.writes(key)) {
      if (counts(versions, write)) ++first_write_[write.writer + 1];
    }
  }
  for (size_t i = 0; i < history.size(); ++i) {
    first_read_[i + 1] += first_read_[i];
    first_write_[i + 1] += first_write_[i];
  }
  reads_.resize(first_read_.back());
  writes_.resize(first_write_.back());
  std::vector<uint32_t> next_read(first_read_.begin(), first_read_.end() - 1);
  std::vector<uint32_t> next_write(first_write_.begin(), first_write_.end() - 1);
  for (uint32_t number = 0; number < versions.keys().size(); ++number) {
    const Versions::Key& key = versions.keys()[number];
    for (const Versions::Read& read : versions.reads(key)) {
      const bool written = read.found != Versions::kInitial;
      const uint32_t writer = written ? versions.writes()[read.found].writer : kNone;
      reads_[next_read[read.reader]++] = {number, read.found, read.step, writer};
    }
    uint32_t at = key.writes.first;
    for (const Versions::Write& write : versions.writes(key)) {
      if (counts(versions, write)) {
        writes_[next_write[write.writer]++] = {number, at};
      }
      ++at;
    }
  }
  for (uint32_t i = 0; i < history.size(); ++i) {
    std::sort(reads_.begin() + first_read_[i], reads_.begin() + first_read_[i + 1],
              [](const Read& a, const Read& b) { return a.step < b.step; });
  }
  number_sessions();
}

// A transaction of unknown outcome follows its client's earlier transactions but need not precede
// the later ones, so it gets a session of its own.
void Visibility::number_sessions() {
  positions_.resize(history_.size());
  before_.assign(history_.size(), kNone);
  struct Client {
    Position next;
    uint32_t last = kNone;
  };
  std::map<NodeId, Client> clients;
  for (uint32_t i = 0; i < history_.size(); ++i) {
    if (!versions_.happened(i)) continue;
    const Entry& entry = history_.entries()[i];
    Client& client = clients[entry.client];
    before_[i] = client.last;
    if (!entry.ok()) {
      positions_[i] = {sessions_++, 0};
      continue;
    }
    if (client.last == kNone) client.next = {sessions_++, 0};
    client.last = i;
    positions_[i] = client.next;
    ++client.next.at;
  }
}

std::vector<Conclusion> Visibility::conclude(Strength strength, Along along,
                                             const std::vector<uint32_t>& order) {
  conclusions_.clear();
  if (strength == Strength::kCausal) {
    for (uint32_t first = 0; first < sessions_; first += kSessionsAtOnce) {
      from_causes(order, first, std::min(kSessionsAtOnce, sessions_ - first));
    }
    return std::move(conclusions_);
  }
  for (uint32_t i = 0; i < history_.size(); ++i) {
    from_reads(i, strength == Strength::kMonotonicAtomicView);
  }
  if (strength == Strength::kReadAtomic && along >= Along::kSessions) from_session();
  return std::move(conclusions_);
}

void Visibility::conclude(uint32_t seen, uint32_t reader, const Read& read) {
  if (seen == reader) return;
  if (read.writer == seen) return;
  if (read.writer != kNone && versions_.keys()[read.key].list) {
    const auto writes = writes_of(seen);
    const auto write = std::lower_bound(writes.begin(), writes.end(), read.key,
                                        [](const Write& a, uint32_t key) { return a.key < key; });
    if (versions_.place(write->write) < versions_.place(read.found)) return;
  }
  conclusions_.push_back({seen, read.found, reader, read.key});
}

bool Visibility::writes(uint32_t transaction, uint32_t key) const {
  const auto writes = writes_of(transaction);
  const auto found = std::lower_bound(writes.begin(), writes.end(), key,
                                      [](const Write& a, uint32_t b) { return a.key < b; });
  return found != writes.end() && found->key == key;
}

// Compares each writer that `reader` read from with its other reads; only later ones if `in_order`.
void Visibility::from_reads(uint32_t reader, bool in_order) {
  const std::span<const Read> reads = reads_of(reader);
  if (reads.size() < 2) return;
  // Sort the reads by key, then by step. Of consecutive reads of one version, keep the last.
  std::vector<Read>& by_key = by_key_;
  by_key.assign(reads.begin(), reads.end());
  std::sort(by_key.begin(), by_key.end(), [](const Read& a, const Read& b) {
    return a.key != b.key ? a.key < b.key : a.step < b.step;
  });
  const auto same = [](const Read& a, const Read& b) {
    return a.key == b.key && a.found == b.found;
  };
  by_key.erase(by_key.begin(), std::unique(by_key.rbegin(), by_key.rend(), same).base());
  const auto look = [&](uint32_t seen, const Read& from, uint32_t key) {
    const auto at = std::lower_bound(by_key.begin(), by_key.end(), key,
                                     [](const Read& a, uint32_t b) { return a.key < b; });
    // The first such read is enough: later reads observe versions that are ordered after it.
    const auto found = std::find_if(at, by_key.end(), [&](const Read& read) {
      if (read.key != key) return true;
      return read.writer != seen && (!in_order || read.step > from.step);
    });
    if (found != by_key.end() && found->key == key) conclude(seen, reader, *found);
  };
  std::vector<uint32_t>& done = done_;
  done.clear();
  for (const Read& from : reads) {
    if (from.writer == kNone) continue;
    const uint32_t seen = from.writer;
    if (std::find(done.begin(), done.end(), seen) != done.end()) continue;
    if (done.size() < 64) done.push_back(seen);
    const std::span<const Write> written = writes_of(seen);
    if (written.size() <= by_key.size()) {
      for (const Write& write : written) look(seen, from, write.key);
    } else {
      for (size_t i = 0; i < by_key.size(); ++i) {
        const bool first = i == 0 || by_key[i - 1].key != by_key[i].key;
        if (first && writes(seen, by_key[i].key)) look(seen, from, by_key[i].key);
      }
    }
  }
}

// Compares each read with its session's latest write to the key.
void Visibility::from_session() {
  struct Last {
    uint32_t session = ~0u;
    uint32_t writer = 0;
  };
  std::vector<uint32_t> order;
  for (uint32_t i = 0; i < history_.size(); ++i) {
    if (versions_.happened(i) && history_.entries()[i].ok()) order.push_back(i);
  }
  std::stable_sort(order.begin(), order.end(), [&](uint32_t a, uint32_t b) {
    return positions_[a].session < positions_[b].session;
  });
  std::vector<Last> last(versions_.keys().size());
  for (const uint32_t one : order) {
    const uint32_t session = positions_[one].session;
    for (const Read& read : reads_of(one)) {
      if (last[read.key].session == session) conclude(last[read.key].writer, one, read);
    }
    for (const Write& write : writes_of(one)) last[write.key] = {session, one};
  }
}

// Computes a vector clock for each transaction: its number of causal predecessors in each session.
void Visibility::from_causes(const std::vector<uint32_t>& order, uint32_t first_session,
                             uint32_t sessions) {
  if (written_.empty()) {
    written_.resize(versions_.keys().size());
    for (uint32_t i = 0; i < history_.size(); ++i) {
      for (const Write& write : writes_of(i)) written_[write.key].push_back({positions_[i], i});
    }
    for (auto& writes : written_) {
      std::sort(writes.begin(), writes.end(), [](const SessionWrite& a, const SessionWrite& b) {
        return std::pair(a.position.session, a.position.at) <
               std::pair(b.position.session, b.position.at);
      });
    }
  }
  std::vector<uint32_t> clocks(history_.size() * sessions, 0);
  const auto learn = [&](uint32_t one, uint32_t from) {
    uint32_t* clock = &clocks[size_t{one} * sessions];
    const uint32_t* other = &clocks[size_t{from} * sessions];
    for (uint32_t i = 0; i < sessions; ++i) clock[i] = std::max(clock[i], other[i]);
    const Position at = positions_[from];
    if (at.session - first_session < sessions) {
      uint32_t& count = clock[at.session - first_session];
      count = std::max(count, at.at + 1);
    }
  };
  for (const uint32_t one : order) {
    if (one >= history_.size() || !versions_.happened(one)) continue;
    if (before_[one] != kNone) learn(one, before_[one]);
    for (const Read& read : reads_of(one)) {
      if (read.writer != kNone) learn(one, read.writer);
    }
    look_back(one, &clocks[size_t{one} * sessions], first_session, sessions);
  }
}

// Compares each read of `reader` with the last visible write to its key in each session.
void Visibility::look_back(uint32_t reader, const uint32_t* clock, uint32_t first,
                           uint32_t sessions) {
  const auto before = [](const SessionWrite& a, const Position& b) {
    return std::pair(a.position.session, a.position.at) < std::pair(b.session, b.at);
  };
  for (const Read& read : reads_of(reader)) {
    const std::vector<SessionWrite>& writes = written_[read.key];
    auto at = std::lower_bound(writes.begin(), writes.end(), Position{first, 0}, before);
    while (at != writes.end() && at->position.session < first + sessions) {
      const uint32_t session = at->position.session;
      const auto unseen =
          std::lower_bound(at, writes.end(), Position{session, clock[session - first]}, before);
      if (unseen != at) conclude((unseen - 1)->transaction, reader, read);
      at = std::lower_bound(unseen, writes.end(), Position{session + 1, 0}, before);
    }
  }
}

VisibleOrder visible_order(const History& history, const Versions& versions,
                           const OrderGraph& known, const LevelInfo& level) {
  VisibleOrder order{.contradiction = std::nullopt, .graph = OrderGraph(history.size())};
  order.graph.reserve(known.edges());
  Visibility visibility(history, versions);
  std::vector<uint32_t> by_reads;
  if (level.strength == Strength::kCausal) {
    const Tangles reads(known, circle_rule(Strength::kReadCommitted, level.along));
    SEEDBED_CHECK(!reads.any());
    by_reads = reads.order();
  }
  for (const Conclusion& one : visibility.conclude(level.strength, level.along, by_reads)) {
    if (one.found == Versions::kInitial || versions.keys()[one.key].list) {
      order.contradiction = one;
      break;
    }
    order.graph.add(one.seen, {.to = versions.writes()[one.found].writer,
                               .kind = EdgeKind::kWrite,
                               .key = one.key,
                               .witness = one.reader});
  }
  for (uint32_t node = 0; node < known.transactions(); ++node) {
    for (const OrderEdge& edge : known.after(node)) {
      const bool data = edge.kind == EdgeKind::kRead || edge.kind == EdgeKind::kWrite;
      const bool session = edge.kind == EdgeKind::kSession && level.along >= Along::kSessions;
      if (data || session) order.graph.add(node, edge);
    }
  }
  order.graph.seal();
  return order;
}

Circle seen_and_missed(const History& history, const OrderGraph& known, const LevelInfo& level,
                       const Conclusion& one) {
  // A reader must see its session's earlier transactions only at kReadAtomic and above.
  const bool by_reads = level.strength == Strength::kMonotonicAtomicView;
  return CircleSearch(history, known)
      .close(one.reader, {one.seen, EdgeKind::kAnti, one.key},
             by_reads ? Along::kNothing : level.along);
}

}  // namespace seedbed
