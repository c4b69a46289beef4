#include "tests/engine/check/transactions/brute_force.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

namespace seedbed {
namespace {

// One set of committed transactions in one commit order. Transactions go by their rank in it.
class Execution {
 public:
  Execution(const RandomHistory& history, const std::vector<size_t>& order)
      : history_(history), writes_(history.is_list.size()) {
    for (const size_t one : order) committed_.push_back(&history.transactions[one]);
    for (int rank = 0; rank < size(); ++rank) {
      for (const Op& op : at(rank).ops) {
        if (op.writes) writes_[op.key].push_back({rank, &op});
        if (!op.writes && at(rank).outcome == Outcome::kOk) reads_.push_back({rank, &op});
      }
    }
  }

  bool keeps(const LevelInfo& level) {
    for (int a = 0; a < size(); ++a) {
      for (int b = 0; b < a; ++b) {
        if (precedes(a, b, level.along)) return false;
      }
    }
    if (level.strength == Strength::kReadUncommitted) return has_no_dirty_write();
    if (!std::all_of(reads_.begin(), reads_.end(), [&](Access read) { return is_prefix(read); })) {
      return false;
    }
    if (level.strength < Strength::kPrefix) return choose_sources(level, 0);
    for (int rank = 0; rank < size(); ++rank) {
      if (!has_snapshot(rank, level)) return false;
    }
    return true;
  }

 private:
  using Op = RandomHistory::Op;
  struct Access {
    int rank = 0;
    const Op* op = nullptr;
  };
  // Sources of reads, beside ranks.
  static constexpr int kInitialState = -1;
  static constexpr int kOwnWrite = -2;

  int size() const { return static_cast<int>(committed_.size()); }
  const RandomHistory::Transaction& at(int rank) const { return *committed_[size_t(rank)]; }
  bool is_list(const Access& access) const { return history_.is_list[access.op->key]; }
  bool precedes(int a, int b, Along along) const {
    if (along == Along::kNothing || at(a).outcome != Outcome::kOk) return false;
    return at(a).ended < at(b).began && (along == Along::kTime || at(a).client == at(b).client);
  }
  bool is_initial(const std::vector<int>& found) const {
    return found.empty() || found[0] == history_.initial;
  }
  // What the transaction wrote to the key; only before `until`, if that is given.
  std::vector<int> written(int rank, size_t key, const Op* until = nullptr) const {
    std::vector<int> values;
    for (const Access& write : writes_[key]) {
      if (write.rank == rank && (until == nullptr || write.op < until)) {
        values.push_back(write.op->value);
      }
    }
    return values;
  }

  // --- Read uncommitted ---

  long count_writes(size_t key, int value, bool with_failed) const {
    long count = 0;
    for (const RandomHistory::Transaction& one : history_.transactions) {
      if (one.outcome == Outcome::kFail && !with_failed) continue;
      for (const Op& op : one.ops) count += op.writes && op.key == key && op.value == value;
    }
    return count;
  }

  // Somebody wrote what was read, and the first longest read of each list follows the commit order.
  bool has_no_dirty_write() const {
    std::map<size_t, const Op*> longest;
    for (const RandomHistory::Transaction& one : history_.transactions) {
      for (const Op& op : one.ops) {
        if (op.writes || one.outcome != Outcome::kOk) continue;
        const bool list = history_.is_list[op.key];
        if (!list && is_initial(op.found)) continue;
        for (const int value : op.found) {
          const long copies = std::count(op.found.begin(), op.found.end(), value);
          if (copies > count_writes(op.key, value, true)) return false;
        }
        const Op*& known = longest.try_emplace(op.key, &op).first->second;
        if (op.found.size() > known->found.size()) known = &op;
      }
    }
    return std::all_of(longest.begin(), longest.end(), [&](const auto& read) {
      return !history_.is_list[read.first] || follows_commit_order(*read.second);
    });
  }

  // Aborted elements do not count, nor does the order among the appends of one transaction.
  bool follows_commit_order(const Op& read) const {
    std::vector<int> elements;
    for (const int value : read.found) {
      const long copies = std::count(elements.begin(), elements.end(), value);
      if (copies < count_writes(read.key, value, false)) elements.push_back(value);
    }
    auto next = elements.begin();
    for (int rank = 0; rank < size(); ++rank) {
      const std::vector<int> values = written(rank, read.key);
      std::multiset<int> left(values.begin(), values.end());
      for (; !left.empty() && next != elements.end(); ++next) {
        if (!left.contains(*next)) return false;
        left.erase(left.find(*next));
      }
    }
    return next == elements.end();
  }

  // --- From read committed to causal ---

  // A list only grows: each read finds a prefix of its last state.
  bool is_prefix(const Access& read) const {
    if (!is_list(read)) return true;
    const std::vector<int>& found = read.op->found;
    const std::vector<Access>& all = writes_[read.op->key];
    return found.size() <= all.size() &&
           std::equal(found.begin(), found.end(), all.begin(),
                      [](int value, const Access& write) { return value == write.op->value; });
  }

  // The transactions whose final write the read may have seen.
  std::vector<int> sources_of(const Access& read, bool own_writes_count) const {
    const std::vector<int>& found = read.op->found;
    const std::vector<int> own = written(read.rank, read.op->key, read.op);
    const std::vector<Access>& all = writes_[read.op->key];
    if (is_list(read)) {
      size_t others = found.size();
      while (others > 0 && all[others - 1].rank == read.rank) --others;
      const size_t mine = found.size() - others;
      if (mine > own.size() || (own_writes_count && mine < own.size())) return {};
      if (others == 0) return {kInitialState};
      const int source = all[others - 1].rank;
      if (source > read.rank || (others < all.size() && all[others].rank == source)) return {};
      return {source};
    }
    if (own_writes_count && !own.empty()) {
      return found == std::vector{own.back()} ? std::vector{kOwnWrite} : std::vector<int>();
    }
    std::vector<int> sources;
    if (is_initial(found)) sources.push_back(kInitialState);
    if (found.empty()) return sources;
    if (std::count(own.begin(), own.end(), found[0]) > 0) sources.push_back(kOwnWrite);
    for (int rank = 0; rank < read.rank; ++rank) {
      const std::vector<int> values = written(rank, read.op->key);
      if (!values.empty() && values.back() == found[0]) sources.push_back(rank);
    }
    return sources;
  }

  bool choose_sources(const LevelInfo& level, size_t next) {
    const bool atomic = level.strength >= Strength::kMonotonicAtomicView;
    sources_.resize(reads_.size());
    if (next == reads_.size()) return !atomic || misses_nothing_seen(level);
    for (const int source : sources_of(reads_[next], atomic)) {
      sources_[next] = source;
      if (choose_sources(level, next + 1)) return true;
    }
    return false;
  }

  // No read finds something older than a write of a transaction that its reader has seen.
  bool misses_nothing_seen(const LevelInfo& level) const {
    for (size_t i = 0; i < reads_.size(); ++i) {
      if (sources_[i] == kOwnWrite) continue;
      for (const Access& write : writes_[reads_[i].op->key]) {
        if (write.rank > sources_[i] && sees(reads_[i].rank, write.rank, i, level)) return false;
      }
    }
    return true;
  }

  // At the read `now` (Biswas, Enea: "On the Complexity of Checking Transactional Consistency").
  bool sees(int reader, int other, size_t now, const LevelInfo& level) const {
    const bool monotonic = level.strength == Strength::kMonotonicAtomicView;
    for (int direct = other; direct < reader; ++direct) {
      bool seen = !monotonic && precedes(direct, reader, level.along);
      for (size_t i = 0; i < (monotonic ? now : reads_.size()); ++i) {
        seen = seen || (reads_[i].rank == reader && sources_[i] == direct);
      }
      if (seen && direct == other) return true;
      if (seen && level.strength == Strength::kCausal && sees(direct, other, now, level)) {
        return true;
      }
    }
    return false;
  }

  // --- From prefix on ---

  // Tries snapshots from the latest to the oldest that the level allows.
  bool has_snapshot(int rank, const LevelInfo& level) const {
    for (int snapshot = rank;; --snapshot) {
      const bool explains = std::all_of(reads_.begin(), reads_.end(), [&](const Access& read) {
        return read.rank != rank || reads_from(read, snapshot);
      });
      if (explains) return true;
      if (snapshot == 0 || level.strength == Strength::kSerializable) return false;
      if (precedes(snapshot - 1, rank, level.along)) return false;
      for (size_t key = 0; key < writes_.size(); ++key) {
        const bool conflict = !written(rank, key).empty() && !written(snapshot - 1, key).empty();
        if (conflict && level.strength == Strength::kSnapshot) return false;
      }
    }
  }

  bool reads_from(const Access& read, int snapshot) const {
    std::vector<int> state;
    for (const Access& write : writes_[read.op->key]) {
      const bool own = write.rank == read.rank && write.op < read.op;
      if (own || write.rank < snapshot) state.push_back(write.op->value);
    }
    if (is_list(read)) return read.op->found == state && !sources_of(read, true).empty();
    return state.empty() ? is_initial(read.op->found) : read.op->found == std::vector{state.back()};
  }

  const RandomHistory& history_;
  std::vector<const RandomHistory::Transaction*> committed_;
  std::vector<std::vector<Access>> writes_;  // of each key, in commit order
  std::vector<Access> reads_;                // of transactions that ended ok
  std::vector<int> sources_;                 // of each of these
};

}  // namespace

std::bitset<kIsolationLevels> levels_by_brute_force(const RandomHistory& history) {
  std::bitset<kIsolationLevels> kept;
  const size_t count = history.transactions.size();
  for (uint32_t subset = 0; subset < 1u << count; ++subset) {
    std::vector<size_t> order;
    bool possible = true;
    for (size_t i = 0; i < count; ++i) {
      const bool commits = (subset >> i & 1) != 0;
      if (commits) order.push_back(i);
      const Outcome excluded = commits ? Outcome::kFail : Outcome::kOk;
      possible = possible && history.transactions[i].outcome != excluded;
    }
    if (!possible) continue;
    do {
      Execution execution(history, order);
      for (const LevelInfo& level : isolation_levels()) {
        const auto bit = static_cast<size_t>(level.level);
        if (!kept[bit]) kept[bit] = execution.keeps(level);
      }
    } while (!kept.all() && std::next_permutation(order.begin(), order.end()));
  }
  return kept;
}

}  // namespace seedbed
