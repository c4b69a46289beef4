// Operations as transactions: compares verdicts on small random histories with the definitions of
// the levels. A read may have observed any write of its value, so all are tried.
#include <gtest/gtest.h>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/translation.h"
#include "sim/check/isolation/whole_orders.h"
#include "tests/engine/check/transactions/all_orders.h"

namespace seedbed {
namespace {

using Kept = std::array<bool, kIsolationLevels>;

enum class Toy { kRegisters, kSet, kCounters, kBank };

constexpr int kKeys = 2;
constexpr int kInitialBalance = 10;

// An operation: it reads some keys, and writes some of them, or all.
struct Deed {
  std::string function;
  std::array<bool, kKeys> reads{}, writes{};
  std::array<int, kKeys> value{};  // written, or added
  std::array<int, kKeys> found{};  // if the operation returns what it read
  bool tells = false;
};

struct ToyHistory {
  Toy toy{};
  int initial = 0;     // of registers; 0: nothing
  SmallHistory small;  // when each ran, and what it read and wrote
  std::vector<Deed> deeds;

  History history() const;
};

std::string key_name(int key) { return key == 0 ? "x" : "y"; }

// --- As the operations of a history ---

void tell_register(const Deed& deed, Entry* entry) {
  const int key = deed.reads[0] || deed.writes[0] ? 0 : 1;
  const auto i = static_cast<size_t>(key);
  const auto text = [](int value) { return value == 0 ? "nil" : std::to_string(value); };
  entry->operation = {.function = deed.function, .key = key_name(key)};
  if (deed.writes[i]) entry->operation.argument = text(deed.value[i]);
  if (deed.function == kCas && deed.found[i] != 0) entry->operation.expected = text(deed.found[i]);
  if (deed.function != kRead) return;
  entry->response = deed.found[i] == 0 ? Response::absent() : Response::found(text(deed.found[i]));
}

void tell_set(const Deed& deed, HistoryParts* parts, Entry* entry) {
  entry->operation.function = deed.function;
  for (size_t key = 0; key < kKeys; ++key) {
    if (deed.writes[key]) entry->operation.argument = key_name(int(key));
  }
  if (deed.function != kRead) return;
  entry->found_collection = true;
  entry->elements.first = uint32_t(parts->elements.size());
  for (size_t key = 0; key < kKeys; ++key) {
    if (deed.found[key] == 0) continue;
    parts->elements.push_back(parts->values.intern(key_name(int(key))));
    ++entry->elements.count;
  }
}

void tell_counter(const Deed& deed, Entry* entry) {
  const size_t key = deed.reads[0] ? 0 : 1;
  entry->operation = {.function = deed.function, .key = key_name(int(key))};
  entry->operation.amount = deed.value[key];
  if (deed.tells) entry->response = Response::found(std::to_string(deed.found[key]));
}

void tell_bank(const Deed& deed, Entry* entry) {
  if (deed.tells) {
    entry->operation.function = kRead;
    entry->response = Response::balances_are({{"x", deed.found[0]}, {"y", deed.found[1]}});
  } else {
    entry->operation = Operation::transfer("x", "y", deed.value[1]);
  }
}

History ToyHistory::history() const {
  HistoryParts parts;
  parts.format = "jepsen-edn";
  if (initial != 0) parts.convention.initial = std::to_string(initial);
  if (toy == Toy::kBank) parts.convention.initial = std::to_string(kKeys * kInitialBalance);
  for (size_t i = 0; i < deeds.size(); ++i) {
    const SmallHistory::Transaction& when = small.transactions[i];
    Entry entry{.id = i + 1, .client = NodeId{uint32_t(when.client)}};
    entry.response = Response::done();
    entry.invoked = EventIndex{uint64_t(when.began)};
    entry.returned = EventIndex{uint64_t(when.ended)};
    if (toy == Toy::kRegisters) tell_register(deeds[i], &entry);
    if (toy == Toy::kSet) tell_set(deeds[i], &parts, &entry);
    if (toy == Toy::kCounters) tell_counter(deeds[i], &entry);
    if (toy == Toy::kBank) tell_bank(deeds[i], &entry);
    parts.entries.push_back(std::move(entry));
  }
  std::sort(parts.entries.begin(), parts.entries.end(),
            [](const Entry& a, const Entry& b) { return a.invoked < b.invoked; });
  return History(std::move(parts));
}

// --- Drawn at random ---

Deed draw_deed(Toy toy, Random* random) {
  Deed deed;
  const auto small = [&](uint64_t below) { return int(random->below(below)); };
  const auto key = size_t(random->below(kKeys));
  const bool reads = random->below(2) == 0;
  deed.tells = reads;
  if (toy == Toy::kRegisters) {
    const bool cas = !reads && random->below(3) == 0;
    deed.function = reads ? kRead : cas ? kCas : kWrite;
    deed.reads[key] = reads || cas;
    deed.writes[key] = !reads;
    deed.tells = reads || cas;
    deed.value[key] = cas ? 1 + small(3) : small(4);
    deed.found[key] = small(4);
    if (cas && deed.found[key] == deed.value[key]) deed.found[key] = 0;
  } else if (toy == Toy::kSet) {
    deed.value[key] = random->below(3) == 0 ? 0 : 1;
    deed.function = reads ? kRead : deed.value[key] == 0 ? kRemove : kAdd;
    deed.reads = {reads, reads};
    deed.writes[key] = !reads;
    deed.found = {small(2), small(2)};
  } else if (toy == Toy::kCounters) {
    deed.function = reads ? kRead : kIncrement;
    deed.reads[key] = true;
    deed.writes[key] = !reads;
    deed.value[key] = reads ? 0 : 1 + small(2);
    deed.found[key] = small(5);
  } else {
    const int amount = 1 + small(2);
    deed.function = reads ? kRead : kTransfer;
    deed.reads = {true, true};
    deed.writes = {!reads, !reads};
    deed.value = {-amount, amount};
    const int moved = small(4);
    deed.found = {kInitialBalance - moved, kInitialBalance + (random->below(4) == 0 ? 0 : moved)};
  }
  return deed;
}

ToyHistory draw(Toy toy, Random* random) {
  ToyHistory drawn{.toy = toy};
  do {
    drawn.small = draw_small_history(random, false);
  } while (drawn.small.transactions.size() > (toy == Toy::kBank ? 3 : 4));
  if (toy == Toy::kRegisters) drawn.initial = int(random->below(3));
  for (SmallHistory::Transaction& one : drawn.small.transactions) {
    const Deed deed = draw_deed(toy, random);
    one.ok = true;
    one.acts.clear();
    for (int key = 0; key < kKeys; ++key) {
      if (deed.reads[size_t(key)]) one.acts.push_back({.writes = false, .key = key});
    }
    for (int key = 0; key < kKeys; ++key) {
      if (deed.writes[size_t(key)]) one.acts.push_back({.writes = true, .key = key});
    }
    drawn.deeds.push_back(deed);
  }
  return drawn;
}

// --- By definition ---

class Definition {
 public:
  explicit Definition(const ToyHistory& toy) : toy_(toy), small_(toy.small) {}

  Kept kept() {
    // The initial balances are unknown.
    const int most = toy_.toy == Toy::kBank ? 4 : 0;
    for (moved_ = -most; moved_ <= most; ++moved_) try_from(0, 0);
    return kept_;
  }

 private:
  // Tries every writer for each read, starting at `act` of `transaction`.
  void try_from(size_t transaction, size_t act) {
    if (transaction == small_.transactions.size()) {
      if (!is_told()) return;
      const Kept kept = kept_by_some_order(small_);
      for (size_t i = 0; i < kept.size(); ++i) kept_[i] = kept_[i] || kept[i];
      return;
    }
    std::vector<SmallHistory::Act>& acts = small_.transactions[transaction].acts;
    if (act == acts.size()) return try_from(transaction + 1, 0);
    if (acts[act].writes) return try_from(transaction, act + 1);
    for (int from = SmallHistory::kInitial; from < int(small_.transactions.size()); ++from) {
      const bool writes = from >= 0 && small_.transactions[size_t(from)].writes(acts[act].key);
      if (from == int(transaction) || (from >= 0 && !writes)) continue;
      acts[act].from = from;
      try_from(transaction, act + 1);
    }
  }

  // Whether the chosen writers explain the operations' results.
  bool is_told() const {
    for (size_t i = 0; i < toy_.deeds.size(); ++i) {
      for (const SmallHistory::Act& act : small_.transactions[i].acts) {
        const auto key = size_t(act.key);
        if (act.writes) {
          if (!value(int(i), key, 0)) return false;
        } else if (toy_.deeds[i].tells && value(act.from, key, 0) != toy_.deeds[i].found[key]) {
          return false;
        }
      }
    }
    return true;
  }

  // The value that `writer` wrote, or nullopt if the value depends on itself.
  std::optional<int> value(int writer, size_t key, size_t depth) const {
    const bool adds = toy_.toy == Toy::kCounters || toy_.toy == Toy::kBank;
    const int initial = toy_.toy == Toy::kBank ? kInitialBalance : toy_.initial;
    if (writer < 0) return key == 0 ? initial - moved_ : initial + moved_;
    const int own = toy_.deeds[size_t(writer)].value[key];
    if (!adds) return own;
    if (depth > toy_.deeds.size()) return std::nullopt;
    for (const SmallHistory::Act& act : small_.transactions[size_t(writer)].acts) {
      if (act.writes || size_t(act.key) != key) continue;
      const std::optional<int> before = value(act.from, key, depth + 1);
      return before ? std::optional(*before + own) : std::nullopt;
    }
    return own;
  }

  const ToyHistory& toy_;
  SmallHistory small_;
  int moved_ = 0;  // initial transfer from the first key to the second
  Kept kept_{};
};

std::string text_of(const History& history) {
  std::string text;
  for (const Entry& entry : history.entries()) {
    text += 'c' + std::to_string(number(entry.client)) + " [" +
            std::to_string(number(entry.invoked)) + ".." + std::to_string(number(entry.returned)) +
            "] " + to_string(history, entry) + ' ' + describe(history, entry) + '\n';
  }
  return text;
}

struct Count {
  int kept = 0, broken = 0, undecided = 0;
};

void compare(LevelStatus status, bool kept, const LevelInfo& level, const History& history,
             Count* count) {
  if (status == LevelStatus::kUndecided) {
    ++count->undecided;
    return;
  }
  ++(kept ? count->kept : count->broken);
  ASSERT_EQ(status == LevelStatus::kKept, kept) << level.name << "\n" << text_of(history);
}

Count translated(Toy toy, uint64_t seeds) {
  Count count;
  for (uint64_t seed = 1; seed <= seeds && !::testing::Test::HasFailure(); ++seed) {
    Random random(seed);
    const ToyHistory drawn = draw(toy, &random);
    const History operations = drawn.history();
    const std::optional<History> transactions = as_transactions(operations);
    if (!transactions) continue;  // reads alone, say
    const Kept kept = Definition(drawn).kept();
    const IsolationVerdict verdict = judge_isolation(*transactions);
    for (const LevelInfo& level : isolation_levels()) {
      const LevelStatus status = verdict.of(level.level);
      const bool sure = status == LevelStatus::kBroken || verdict.left_out == 0;
      compare(sure ? status : LevelStatus::kUndecided, kept[size_t(level.level)], level, operations,
              &count);
    }
  }
  return count;
}

TEST(Translation, OfRegistersKeepsWhatTheDefinitionsKeep) {
  const Count count = translated(Toy::kRegisters, 1500);
  EXPECT_GT(count.kept, 1000);
  EXPECT_GT(count.broken, 1000);
}

TEST(Translation, OfSetsKeepsWhatTheDefinitionsKeep) {
  const Count count = translated(Toy::kSet, 1000);
  EXPECT_GT(count.kept, 500);
  EXPECT_GT(count.broken, 500);
}

Count whole(Toy toy, const Model& model, uint64_t seeds) {
  Count count;
  for (uint64_t seed = 1; seed <= seeds && !::testing::Test::HasFailure(); ++seed) {
    Random random(seed);
    const ToyHistory drawn = draw(toy, &random);
    const History history = drawn.history();
    const Kept kept = Definition(drawn).kept();
    for (const LevelInfo& level : isolation_levels()) {
      const WholeOrders orders = judge_whole_orders(history, model, level);
      if (level.strength >= Strength::kSnapshot) {
        EXPECT_NE(orders.status, LevelStatus::kUndecided) << level.name << text_of(history);
      }
      // The order in which a read visits the accounts is unknown.
      if (toy == Toy::kBank && level.strength == Strength::kMonotonicAtomicView) continue;
      compare(orders.status, kept[size_t(level.level)], level, history, &count);
    }
  }
  return count;
}

TEST(WholeOrders, OfRegistersAndSetsAreWhatTheDefinitionsAllow) {
  EXPECT_GT(whole(Toy::kRegisters, cas_register_model(), 300).broken, 200);
  EXPECT_GT(whole(Toy::kSet, set_model(), 300).broken, 200);
}

TEST(WholeOrders, OfCountersAreWhatTheDefinitionsAllow) {
  const Count count = whole(Toy::kCounters, counter_model(), 600);
  EXPECT_GT(count.kept, 500);
  EXPECT_GT(count.broken, 500);
}

TEST(WholeOrders, OfABankAreWhatTheDefinitionsAllow) {
  const Count count = whole(Toy::kBank, accounts_model(), 400);
  EXPECT_GT(count.kept, 300);
  EXPECT_GT(count.broken, 300);
}

}  // namespace
}  // namespace seedbed
