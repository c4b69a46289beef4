#include "tests/engine/check/transactions/random_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "sim/core/join.h"

namespace seedbed {
namespace {

constexpr int kNeverWritten = 99;

class RandomHistoryMaker {
 public:
  explicit RandomHistoryMaker(Random* random) : random_(*random) {}

  RandomHistory make() {
    const uint64_t kinds = random_.below(5);  // two fifths each of lists and registers, one mixed
    made_.is_list = {kinds < 2 || kinds == 4, kinds < 2};
    if (kinds >= 2 && random_.chance(300)) made_.initial = 0;
    schedule(2 + random_.below(4));
    draw_ops();
    execute();
    for (uint64_t faults = random_.below(5) / 2; faults > 0; --faults) corrupt_a_read();
    return std::move(made_);
  }

 private:
  using Op = RandomHistory::Op;
  using Transaction = RandomHistory::Transaction;

  void schedule(size_t count) {
    std::vector<std::optional<size_t>> running(1 + random_.below(4));
    uint64_t now = 0;
    for (size_t ended = 0; ended < count;) {
      const auto client = static_cast<uint32_t>(random_.below(running.size()));
      if (const std::optional<size_t> one = std::exchange(running[client], std::nullopt)) {
        made_.transactions[*one].ended = ++now;
        ++ended;
      } else if (made_.transactions.size() < count) {
        running[client] = made_.transactions.size();
        made_.transactions.push_back({.client = client, .began = ++now});
      }
    }
  }

  void draw_ops() {
    const uint64_t values = random_.chance(500) ? 1 + random_.below(3) : 0;  // 0: all differ
    int fresh = 0;
    for (Transaction& one : made_.transactions) {
      if (random_.chance(220)) one.outcome = random_.chance(500) ? Outcome::kFail : Outcome::kInfo;
      for (uint64_t ops = 1 + random_.below(4); ops > 0; --ops) {
        Op op{.writes = random_.chance(500), .key = random_.below(made_.is_list.size())};
        op.value = values == 0 ? ++fresh : 1 + static_cast<int>(random_.below(values));
        if (made_.initial && !made_.is_list[op.key] && random_.chance(250)) op.value = 0;
        one.ops.push_back(op);
      }
    }
  }

  // A store that commits in about the order of the invocations, and may serve old snapshots.
  void execute() {
    std::vector<size_t> order(made_.transactions.size());
    std::iota(order.begin(), order.end(), 0);
    for (size_t i = 1; i < order.size(); ++i) {
      if (random_.chance(250)) std::swap(order[i], order[random_.below(i + 1)]);
    }
    const uint64_t stale = random_.below(3) * 400;
    const uint64_t fractured = random_.below(3) * 300;
    std::vector<std::vector<std::vector<int>>> states(1);  // after each commit: all writes, by key
    states[0].resize(made_.is_list.size());
    for (const size_t i : order) {
      Transaction& one = made_.transactions[i];
      size_t snapshot = random_.chance(stale) ? random_.below(states.size()) : states.size() - 1;
      std::vector<std::vector<int>> own(made_.is_list.size());
      std::vector<std::vector<int>> next = states.back();
      for (Op& op : one.ops) {
        if (op.writes) {
          own[op.key].push_back(op.value);
          next[op.key].push_back(op.value);
          continue;
        }
        if (random_.chance(fractured)) snapshot = random_.below(states.size());
        op.found = states[snapshot][op.key];
        op.found.insert(op.found.end(), own[op.key].begin(), own[op.key].end());
        if (!made_.is_list[op.key]) keep_last(&op.found);
      }
      const uint64_t applied = one.outcome == Outcome::kOk     ? 1000
                               : one.outcome == Outcome::kInfo ? 600
                                                               : 150;
      if (random_.chance(applied)) states.push_back(std::move(next));
    }
  }

  void keep_last(std::vector<int>* writes) {
    if (!writes->empty()) {
      *writes = {writes->back()};
    } else if (made_.initial && random_.chance(900)) {
      *writes = {*made_.initial};
    }
  }

  void corrupt_a_read() {
    std::vector<Op*> reads;
    for (Transaction& one : made_.transactions) {
      for (Op& op : one.ops) {
        if (!op.writes && one.outcome == Outcome::kOk) reads.push_back(&op);
      }
    }
    if (reads.empty()) return;
    Op& read = *reads[random_.below(reads.size())];
    std::vector<int>& found = read.found;
    const uint64_t how = random_.below(4);
    if (how == 0 && !found.empty()) {
      found.erase(found.begin() + static_cast<long>(random_.below(found.size())));
    } else if (how == 1 && found.size() > 1) {
      std::swap(found.back(), found[random_.below(found.size() - 1)]);
    } else if (how == 2 && found.size() > 2) {
      const size_t at = random_.below(found.size() - 1);  // may interleave two transactions
      std::swap(found[at], found[at + 1]);
    } else {
      if (!made_.is_list[read.key]) found.clear();
      const size_t at = random_.chance(700) ? found.size() : random_.below(found.size() + 1);
      found.insert(found.begin() + static_cast<long>(at), some_value(read.key));
    }
  }

  int some_value(size_t key) {
    std::vector<int> written;
    for (const Transaction& one : made_.transactions) {
      for (const Op& op : one.ops) {
        if (op.writes && op.key == key) written.push_back(op.value);
      }
    }
    if (written.empty() || random_.chance(80)) return kNeverWritten;
    return written[random_.below(written.size())];
  }

  Random& random_;
  RandomHistory made_;
};

std::string op_edn(const RandomHistory::Op& op, bool list, bool answered) {
  const char key = static_cast<char>('x' + op.key);
  if (op.writes) return fmt::format("[:{} :{} {}]", list ? "append" : "w", key, op.value);
  if (!answered || op.found.empty()) return fmt::format("[:r :{} nil]", key);
  if (!list) return fmt::format("[:r :{} {}]", key, op.found[0]);
  return fmt::format("[:r :{} [{}]]", key, join_with(op.found, " "));
}

}  // namespace

History RandomHistory::history() const {
  HistoryParts parts;
  if (initial) parts.convention.initial = std::to_string(*initial);
  for (const Transaction& one : transactions) {
    Entry entry{.id = parts.entries.size() + 1, .client = NodeId{one.client}};
    entry.operation.function = kTransaction;
    if (one.outcome == Outcome::kOk) entry.response = Response::transaction({});
    if (one.outcome == Outcome::kFail) entry.response = Response::fail("aborted");
    entry.invoked = EventIndex{one.began};
    entry.returned = EventIndex{one.ended};
    entry.steps = {uint32_t(parts.steps.size()), uint32_t(one.ops.size())};
    for (const Op& op : one.ops) {
      Step step{.key = parts.values.intern(op.key == 0 ? "x" : "y")};
      if (op.writes) {
        step.kind = is_list[op.key] ? StepKind::kAppend : StepKind::kWrite;
        step.value = parts.values.intern(int64_t{op.value});
      } else if (entry.ok() && op.found.empty()) {
        step.found = Found::kNothing;
      } else if (entry.ok() && is_list[op.key]) {
        step.found = Found::kCollection;
        step.elements = {uint32_t(parts.elements.size()), uint32_t(op.found.size())};
        for (const int64_t value : op.found) parts.elements.push_back(parts.values.intern(value));
      } else if (entry.ok()) {
        step.found = Found::kValue;
        step.value = parts.values.intern(int64_t{op.found[0]});
      }
      parts.steps.push_back(step);
    }
    parts.entries.push_back(std::move(entry));
  }
  return History(std::move(parts));
}

std::string RandomHistory::edn() const {
  std::map<uint64_t, std::string> lines;
  for (const Transaction& one : transactions) {
    for (const bool returns : {false, true}) {
      std::vector<std::string> ops;
      for (const Op& op : one.ops) {
        ops.push_back(op_edn(op, is_list[op.key], returns && one.outcome == Outcome::kOk));
      }
      lines[returns ? one.ended : one.began] =
          fmt::format("{{:process {} :type :{} :f :txn :value [{}]}}\n", one.client,
                      returns ? to_string(one.outcome) : "invoke", join_with(ops, " "));
    }
  }
  std::string text = initial ? fmt::format("; --initial {}\n", *initial) : "";
  for (const auto& [at, line] : lines) text += line;
  return text;
}

RandomHistory draw_random_history(Random* random) { return RandomHistoryMaker(random).make(); }

}  // namespace seedbed
