#include "tests/engine/check/transactions/all_orders.h"

#include <algorithm>
#include <numeric>

namespace seedbed {
namespace {

using Small = SmallHistory;

constexpr int kKeys = 2;

// One commit order of the transactions that took effect.
class CommitOrder {
 public:
  CommitOrder(const Small& small, const std::vector<int>& order)
      : small_(small), order_(order), place_(small.transactions.size(), -1) {
    for (size_t i = 0; i < order.size(); ++i) place_[static_cast<size_t>(order[i])] = int(i);
  }

  bool explains(const LevelInfo& level) const {
    if (!keeps_lists()) return false;
    for (const int a : order_) {
      for (const int b : order_) {
        if (before(a, b, level.along) && place(a) > place(b)) return false;
      }
    }
    if (level.strength == Strength::kReadUncommitted) return true;
    if (level.strength >= Strength::kPrefix) {
      return std::all_of(order_.begin(), order_.end(),
                         [&](int one) { return has_snapshot(one, level); });
    }
    for (const int one : order_) {
      for (const Small::Act& act : acts(one)) {
        if (!act.writes && act.from >= 0 && place(act.from) > place(one)) return false;
      }
    }
    return level.strength == Strength::kReadCommitted || is_visible(level);
  }

 private:
  const std::vector<Small::Act>& acts(int one) const {
    static const std::vector<Small::Act> kNone;
    return small_.transactions[static_cast<size_t>(one)].ok ? of(one).acts : kNone;
  }
  const Small::Transaction& of(int one) const {
    return small_.transactions[static_cast<size_t>(one)];
  }
  int place(int one) const { return place_[static_cast<size_t>(one)]; }

  bool before(int a, int b, Along along) const {
    if (a == b || !of(a).ok || along == Along::kNothing) return false;
    if (of(a).ended >= of(b).began) return false;
    return along == Along::kTime || of(a).client == of(b).client;
  }

  // Whether the elements of each list agree with the commit order.
  bool keeps_lists() const {
    if (!small_.lists) return true;
    for (int key = 0; key < kKeys; ++key) {
      size_t known = 0;  // length of the prefix that was read
      for (const int one : order_) {
        for (const Small::Act& act : acts(one)) {
          if (!act.writes && act.key == key) known = std::max(known, length(key, act.from));
        }
      }
      std::vector<int> written;
      for (const int one : order_) {
        if (of(one).writes(key)) written.push_back(one);
      }
      const auto& appended = small_.appended[static_cast<size_t>(key)];
      if (!std::equal(appended.begin(), appended.begin() + static_cast<long>(known),
                      written.begin())) {
        return false;
      }
    }
    return true;
  }
  size_t length(int key, int last) const {
    const auto& appended = small_.appended[static_cast<size_t>(key)];
    if (last < 0) return 0;
    return static_cast<size_t>(std::find(appended.begin(), appended.end(), last) -
                               appended.begin()) +
           1;
  }

  // Whether `one` reads from one prefix of the order and, under snapshot isolation, has no write
  // conflict since.
  bool has_snapshot(int one, const LevelInfo& level) const {
    const int last = place(one);
    for (int seen = level.strength == Strength::kSerializable ? last : 0; seen <= last; ++seen) {
      bool good = true;
      for (const int other : order_) {
        if (before(other, one, level.along) && place(other) >= seen) good = false;
        if (level.strength != Strength::kSnapshot || place(other) < seen || place(other) >= last) {
          continue;
        }
        for (int key = 0; key < kKeys; ++key) {
          if (of(one).writes(key) && of(other).writes(key)) good = false;
        }
      }
      for (const Small::Act& act : acts(one)) {
        if (!act.writes && writer(act.key, seen) != act.from) good = false;
      }
      if (good) return true;
    }
    return false;
  }
  int writer(int key, int among) const {
    int found = Small::kInitial;
    for (int i = 0; i < among; ++i) {
      const int one = order_[static_cast<size_t>(i)];
      if (of(one).writes(key)) found = one;
    }
    return found;
  }

  // A reader that has seen a transaction reads nothing older than that transaction's writes.
  bool is_visible(const LevelInfo& level) const {
    for (const int reader : order_) {
      const auto& acts = this->acts(reader);
      for (size_t i = 0; i < acts.size(); ++i) {
        if (acts[i].writes) continue;
        for (const int other : order_) {
          if (other == reader || other == acts[i].from || !of(other).writes(acts[i].key)) continue;
          if (!sees(reader, other, i, level)) continue;
          if (acts[i].from < 0 || place(other) > place(acts[i].from)) return false;
        }
      }
    }
    return true;
  }
  bool sees(int reader, int other, size_t until, const LevelInfo& level) const {
    const auto& acts = this->acts(reader);
    const bool in_order = level.strength == Strength::kMonotonicAtomicView;
    for (size_t i = 0; i < (in_order ? until : acts.size()); ++i) {
      if (!acts[i].writes && acts[i].from == other) return true;
    }
    if (in_order) return false;
    if (before(other, reader, std::min(level.along, Along::kSessions))) return true;
    if (level.strength != Strength::kCausal) return false;
    // Visibility is transitive.
    return std::any_of(order_.begin(), order_.end(), [&](int between) {
      if (between == reader || between == other || place(between) > place(reader)) return false;
      const LevelInfo direct{.strength = Strength::kReadAtomic, .along = level.along};
      return sees(reader, between, 0, direct) && sees(between, other, 0, level);
    });
  }

  const Small& small_;
  const std::vector<int>& order_;
  std::vector<int> place_;
};

}  // namespace

bool SmallHistory::Transaction::writes(int key) const {
  return std::any_of(acts.begin(), acts.end(),
                     [&](const Act& act) { return act.writes && act.key == key; });
}

History SmallHistory::history() const {
  HistoryParts parts;
  const auto value = [&](int writer) { return parts.values.intern(int64_t{this->value(writer)}); };
  for (size_t i = 0; i < transactions.size(); ++i) {
    const Transaction& one = transactions[i];
    Entry entry{.id = i + 1, .client = NodeId{uint32_t(one.client)}};
    entry.operation.function = kTransaction;
    if (one.ok) entry.response = Response::transaction({});
    entry.invoked = EventIndex{uint64_t(one.began)};
    entry.returned = EventIndex{uint64_t(one.ended)};
    entry.steps = {uint32_t(parts.steps.size()), uint32_t(one.acts.size())};
    for (const Act& act : one.acts) {
      Step step{.key = parts.values.intern(act.key == 0 ? "x" : "y")};
      if (act.writes) {
        step.kind = lists ? StepKind::kAppend : StepKind::kWrite;
        step.value = value(int(i));
      } else if (one.ok && lists) {
        step.found = Found::kCollection;
        step.elements.first = uint32_t(parts.elements.size());
        for (const int writer : appended[size_t(act.key)]) {
          if (act.from == kInitial) break;
          parts.elements.push_back(value(writer));
          ++step.elements.count;
          if (writer == act.from) break;
        }
      } else if (one.ok) {
        step.found = act.from == kInitial ? Found::kNothing : Found::kValue;
        if (act.from != kInitial) step.value = value(act.from);
      }
      parts.steps.push_back(step);
    }
    parts.entries.push_back(std::move(entry));
  }
  std::sort(parts.entries.begin(), parts.entries.end(),
            [](const Entry& a, const Entry& b) { return a.invoked < b.invoked; });
  return History(std::move(parts));
}

std::string SmallHistory::text() const {
  const History history = this->history();
  std::string text;
  for (const Entry& entry : history.entries()) {
    text += 'c' + std::to_string(number(entry.client)) + " [" +
            std::to_string(number(entry.invoked)) + ".." + std::to_string(number(entry.returned)) +
            "] " + to_string(history, entry) + (entry.ok() ? "\n" : " unknown\n");
  }
  return text;
}

SmallHistory draw_small_history(Random* random, bool lists) {
  SmallHistory small{.lists = lists, .appended = std::vector<std::vector<int>>(kKeys)};
  const int count = 2 + int(random->below(4));
  const int clients = 1 + int(random->below(3));
  // When each client begins and ends.
  std::vector<int> busy(size_t(clients), -1);
  int now = 0;
  int ended = 0;
  while (ended < count) {
    const auto client = size_t(random->below(uint64_t(clients)));
    ++now;
    if (busy[client] >= 0) {
      small.transactions[size_t(busy[client])].ended = now;
      busy[client] = -1;
      ++ended;
    } else if (int(small.transactions.size()) < count) {
      busy[client] = int(small.transactions.size());
      small.transactions.push_back({.client = int(client), .began = now});
    }
  }
  for (int i = 0; i < count; ++i) {
    SmallHistory::Transaction& one = small.transactions[size_t(i)];
    one.ok = !random->chance(100);
    const uint64_t acts = 1 + random->below(4);
    for (uint64_t act = 0; act < acts; ++act) {
      const int key = int(random->below(kKeys));
      if (one.writes(key)) continue;
      const bool writes = random->below(2) == 0;
      one.acts.push_back({.writes = writes, .key = key});
      if (writes) small.appended[size_t(key)].push_back(i);
    }
  }
  for (auto& appended : small.appended) {
    for (size_t i = 1; i < appended.size(); ++i) {
      if (random->chance(200)) std::swap(appended[i], appended[random->below(i + 1)]);
    }
  }
  for (int i = 0; i < count; ++i) {
    for (SmallHistory::Act& act : small.transactions[size_t(i)].acts) {
      if (act.writes) continue;
      const auto& appended = small.appended[size_t(act.key)];
      const uint64_t pick = random->below(appended.size() + 1);
      if (pick < appended.size() && appended[pick] != i) act.from = appended[pick];
    }
  }
  return small;
}

std::array<bool, kIsolationLevels> kept_by_some_order(const SmallHistory& small) {
  std::vector<bool> happened(small.transactions.size());
  for (size_t i = 0; i < happened.size(); ++i) {
    if (!small.transactions[i].ok) continue;
    happened[i] = true;
    for (const SmallHistory::Act& act : small.transactions[i].acts) {
      if (act.writes || act.from < 0) continue;
      // A read of a list observes all earlier appends.
      for (const int writer : small.appended[size_t(act.key)]) {
        if (small.lists || writer == act.from) happened[size_t(writer)] = true;
        if (writer == act.from) break;
      }
    }
  }
  std::vector<int> order;
  for (size_t i = 0; i < happened.size(); ++i) {
    if (happened[i]) order.push_back(int(i));
  }
  std::array<bool, kIsolationLevels> kept{};
  do {
    const CommitOrder one(small, order);
    for (const LevelInfo& level : isolation_levels()) {
      bool& known = kept[static_cast<size_t>(level.level)];
      known = known || one.explains(level);
    }
  } while (std::next_permutation(order.begin(), order.end()));
  return kept;
}

std::optional<std::array<bool, kIsolationLevels>> kept_by_some_source(SmallHistory small) {
  struct Read {
    int* from = nullptr;
    std::vector<int> sources;
  };
  std::vector<Read> reads;
  size_t ways = 1;
  for (size_t reader = 0; reader < small.transactions.size(); ++reader) {
    for (SmallHistory::Act& act : small.transactions[reader].acts) {
      if (act.writes || act.from < 0 || !small.transactions[reader].ok) continue;
      Read& read = reads.emplace_back(Read{&act.from, {}});
      for (const int writer : small.appended[size_t(act.key)]) {
        const bool same = small.value(writer) == small.value(act.from);
        if (same && writer != int(reader)) read.sources.push_back(writer);
      }
      ways *= read.sources.size();
    }
  }
  if (ways > 100) return std::nullopt;
  std::array<bool, kIsolationLevels> kept{};
  for (size_t way = 0; way < ways; ++way) {
    size_t rest = way;
    for (const Read& read : reads) {
      *read.from = read.sources[rest % read.sources.size()];
      rest /= read.sources.size();
    }
    const auto by_this = kept_by_some_order(small);
    for (size_t level = 0; level < kept.size(); ++level)
      kept[level] = kept[level] || by_this[level];
  }
  return kept;
}

}  // namespace seedbed
