#include "tests/engine/check/transactions/toy_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "tests/random.h"

namespace seedbed {
namespace {

struct Act {
  bool writes = false;
  uint32_t key = 0;
  int64_t value = 0;
  std::vector<int64_t> found;  // all values of the key; the last for a register
};

struct Running {
  uint32_t entry = 0;
  std::vector<Act> acts;
  size_t next = 0;          // index of the next act
  uint32_t snapshot = 0;    // number of visible commits
  std::set<uint32_t> seen;  // or the set of visible commits
  bool open = false;
};

struct Commit {
  std::vector<Act> acts;
  std::set<uint32_t> seen;
};

class HistoryMaker {
 public:
  explicit HistoryMaker(const ToyStore& store) : store_(store), random_(store.seed) {}

  History make() {
    std::vector<Running> clients(store_.clients);
    uint32_t open = 0;
    while (open > 0 || begun_ < store_.transactions) {
      const auto client = static_cast<uint32_t>(random_.below(store_.clients));
      Running& one = clients[client];
      if (!one.open) {
        if (begun_ == store_.transactions) continue;
        begin(client, &one);
        ++open;
      } else if (one.next < one.acts.size()) {
        act(one, &one.acts[one.next]);
        ++one.next;
      } else {
        end(client, &one);
        --open;
      }
    }
    return History(std::move(parts_));
  }

 private:
  void begin(uint32_t client, Running* one) {
    *one = {.entry = begun_++, .snapshot = static_cast<uint32_t>(commits_.size()), .open = true};
    const uint64_t acts = 1 + random_.below(store_.steps);
    std::set<uint32_t> written;
    for (uint64_t i = 0; i < acts; ++i) {
      auto key = static_cast<uint32_t>(random_.below(store_.keys));
      if (store_.appends_per_key > 0) {
        key += store_.keys * (begun_ / (store_.appends_per_key * store_.keys));
      }
      Act act{.writes = random_.below(2) == 0, .key = key, .value = ++values_};
      if (store_.values > 0) act.value = int64_t(random_.below(store_.values));
      if (written.contains(key)) act.writes = false;
      if (act.writes) written.insert(key);
      one->acts.push_back(act);
    }
    Entry entry{.id = begun_, .client = NodeId{client}};
    entry.operation.function = kTransaction;
    entry.invoked = EventIndex{++now_};
    entry.invoked_at = Time{} + std::chrono::microseconds(now_);
    parts_.entries.push_back(std::move(entry));
  }

  void act(const Running& one, Act* act) {
    if (store_.strength == Strength::kReadCommitted) read(one, commits_.size(), act);
    if (act->writes && store_.strength == Strength::kReadUncommitted) {
      values_of_[act->key].push_back(act->value);
    } else if (store_.strength == Strength::kReadUncommitted) {
      act->found = values_of_[act->key];
    }
  }

  // Reads the key as of the first `commits` commits, followed by the transaction's own writes.
  void read(const Running& one, size_t commits, Act* act) {
    if (act->writes) return;
    const auto found = by_key_.find(act->key);
    if (found != by_key_.end()) {
      for (const auto& [commit, value] : found->second) {
        if (commit < commits) act->found.push_back(value);
      }
    }
    for (const Act& own : one.acts) {
      if (&own == act) break;
      if (own.writes && own.key == act->key) act->found.push_back(own.value);
    }
  }

  void end(uint32_t client, Running* one) {
    one->open = false;
    Entry& entry = parts_.entries[one->entry];
    bool fails = false;
    if (store_.strength >= Strength::kPrefix) {
      const size_t sees =
          store_.strength == Strength::kSerializable ? commits_.size() : one->snapshot;
      for (Act& act : one->acts) read(*one, sees, &act);
      fails = store_.strength == Strength::kSnapshot && conflicts(*one);
    }
    if (!fails) {
      for (const Act& act : one->acts) {
        if (act.writes) by_key_[act.key].emplace_back(commits_.size(), act.value);
      }
      commits_.emplace_back();
    }
    const bool unknown = !fails && random_.chance(store_.unknown_per_mille);
    entry.returned = EventIndex{++now_};
    entry.returned_at = Time{} + std::chrono::microseconds(now_);
    if (fails) {
      entry.response = Response::fail("conflict");
    } else if (!unknown) {
      entry.response = Response::transaction({});
    }
    write_down(*one, !fails && !unknown, &entry);
    static_cast<void>(client);
  }

  bool conflicts(const Running& one) {
    return std::any_of(one.acts.begin(), one.acts.end(), [&](const Act& act) {
      return act.writes && !by_key_[act.key].empty() &&
             by_key_[act.key].back().first >= one.snapshot;
    });
  }

  void write_down(const Running& one, bool known, Entry* entry) {
    entry->steps = {uint32_t(parts_.steps.size()), uint32_t(one.acts.size())};
    for (const Act& act : one.acts) {
      Step step{.key = parts_.values.intern(fmt::format("k{}", act.key))};
      if (act.writes) {
        step.kind = store_.lists ? StepKind::kAppend : StepKind::kWrite;
        step.value = parts_.values.intern(act.value);
      } else if (known && store_.lists) {
        step.found = Found::kCollection;
        step.elements = {uint32_t(parts_.elements.size()), uint32_t(act.found.size())};
        for (const int64_t value : act.found) {
          parts_.elements.push_back(parts_.values.intern(value));
        }
      } else if (known) {
        step.found = act.found.empty() ? Found::kNothing : Found::kValue;
        if (!act.found.empty()) step.value = parts_.values.intern(act.found.back());
      }
      parts_.steps.push_back(step);
    }
  }

  const ToyStore store_;
  Random random_;
  HistoryParts parts_;
  std::vector<Commit> commits_;
  std::map<uint32_t, std::vector<std::pair<size_t, int64_t>>> by_key_;  // commit and value
  std::map<uint32_t, std::vector<int64_t>> values_of_;                  // uncommitted, too
  uint32_t begun_ = 0;
  uint64_t now_ = 0;
  int64_t values_ = 0;
};

}  // namespace

History toy_history(const ToyStore& store) { return HistoryMaker(store).make(); }

}  // namespace seedbed
