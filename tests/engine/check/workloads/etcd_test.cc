// Random histories of a second, sequential implementation of etcd, judged against a search over all
// orders.
#include "sim/check/workloads/etcd.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "sim/core/hash.h"

namespace seedbed {
namespace {

using Kind = EtcdOperation::Kind;

struct ToyEtcd {
  struct Stored {
    std::string value;
    int64_t mod_revision = 0, version = 0, lease = 0;
  };

  bool holds(const EtcdCondition& condition) const {
    const Stored stored = keys.contains(condition.key) ? keys.at(condition.key) : Stored{};
    return condition.version > 0 ? stored.version == condition.version
                                 : stored.mod_revision == condition.mod_revision;
  }

  EtcdResult range(const EtcdStep& step) const {
    EtcdResult result;
    for (const auto& [key, stored] : keys) {
      if (step.end.empty() ? key != step.key : key < step.key || key >= step.end) continue;
      if (++result.count > step.limit && step.limit > 0) continue;
      result.found.push_back({key, stored.value, stored.mod_revision, stored.version});
    }
    return result;
  }

  // Fills in the response. Returns false, and changes nothing, if etcd refuses the request.
  bool answer(EtcdOperation* operation) {
    operation->succeeded = std::all_of(operation->conditions.begin(), operation->conditions.end(),
                                       [&](const EtcdCondition& one) { return holds(one); });
    for (const EtcdStep& step : operation->executed()) {
      if (revoked.contains(step.lease)) return false;
    }
    bool changed = false;
    if (operation->kind == Kind::kLeaseRevoke) {
      revoked.insert(operation->lease);
      changed =
          std::erase_if(keys, [&](auto& one) { return one.second.lease == operation->lease; });
    }
    operation->results.clear();
    for (const EtcdStep& step : operation->executed()) {
      EtcdResult& result = operation->results.emplace_back();
      if (step.kind == EtcdStep::Kind::kRange) result = range(step);
      if (step.kind == EtcdStep::Kind::kDelete) result.deleted = keys.erase(step.key) > 0 ? 1 : 0;
      if (step.kind == EtcdStep::Kind::kPut) {
        keys[step.key] = {step.value, revision + 1, keys[step.key].version + 1, step.lease};
      }
      changed = changed || step.kind == EtcdStep::Kind::kPut || result.deleted > 0;
    }
    operation->revision = revision += changed ? 1 : 0;
    return true;
  }

  int64_t revision = 1;
  std::map<std::string, Stored> keys;
  std::set<int64_t> revoked;
};

std::string response_text(const EtcdOperation& operation) {
  std::string text = std::to_string(operation.revision) + (operation.succeeded ? "+" : "-");
  for (const EtcdResult& result : operation.results) {
    text += "|" + std::to_string(result.count) + "," + std::to_string(result.deleted);
    for (const EtcdKeyValue& pair : result.found) {
      text += " " + pair.key + *pair.value + "@" + std::to_string(pair.mod_revision) + "v" +
              std::to_string(pair.version);
    }
  }
  return text;
}

bool has_order(const ToyEtcd& store, std::vector<const EtcdOperation*> left) {
  const auto is_ok = [](const EtcdOperation* one) { return one->entry->ok(); };
  if (std::none_of(left.begin(), left.end(), is_ok)) return true;
  for (const EtcdOperation* next : left) {
    const bool too_early = std::any_of(left.begin(), left.end(), [&](const EtcdOperation* other) {
      return is_ok(other) && other->entry->returned_at < next->entry->invoked_at;
    });
    if (too_early) continue;
    ToyEtcd after = store;
    EtcdOperation answered = *next;
    if (!after.answer(&answered)) continue;
    if (is_ok(next) && response_text(answered) != response_text(*next)) continue;
    std::vector<const EtcdOperation*> rest = left;
    std::erase(rest, next);
    if (has_order(after, rest)) return true;
  }
  return false;
}

class RandomEtcdHistory {
 public:
  // With `faulty`, the store now and then forgets its last write, or answers from an old state.
  RandomEtcdHistory(uint64_t seed, int size, bool faulty) : state_(seed) {
    ToyEtcd store, earlier;
    for (int i = 0; i < size; ++i) {
      EtcdOperation operation = request(store);
      if (faulty && below(6) == 0) store.keys = earlier.keys;
      if (faulty && below(12) == 0)
        store.revision = std::max<int64_t>(store.revision + below(3) - 1, 1);
      if (below(2) == 0) earlier = store;
      const bool lost = below(8) == 0;
      const bool unknown = lost || !store.answer(&operation) || below(5) == 0;
      if (unknown) operation.results.clear();
      operation.entry = &entries_.emplace_back(
          Entry{.client = NodeId{static_cast<uint32_t>(i)},
                .response = unknown ? Response::info("timeout") : Response::done(),
                .invoked_at = kStart + Duration(100 + 10 * i - below(25)),
                .returned_at = kStart + Duration(100 + 10 * i + below(25))});
      operations.push_back(std::move(operation));
    }
    std::stable_sort(operations.begin(), operations.end(), [](const auto& a, const auto& b) {
      return a.entry->invoked_at < b.entry->invoked_at;
    });
  }

  int64_t below(uint64_t bound) {
    state_ = mix(state_, 0xe7cd);
    return static_cast<int64_t>(state_ % bound);
  }

  std::vector<EtcdOperation> operations;

 private:
  std::string key() { return {static_cast<char>('a' + below(3))}; }

  EtcdStep step() {
    switch (below(6)) {
      case 0: return {.key = key()};
      case 1: return {.key = "a", .end = "z", .limit = below(3)};
      case 2: return {.kind = EtcdStep::Kind::kDelete, .key = key()};
      default: break;
    }
    EtcdStep put{.kind = EtcdStep::Kind::kPut, .key = key()};
    put.value = std::to_string(below(6));
    put.lease = below(3) == 0 ? 1 + below(2) : 0;
    return put;
  }

  EtcdOperation request(const ToyEtcd& store) {
    if (below(10) == 0) return {.kind = Kind::kLeaseRevoke, .lease = 1 + below(2)};
    EtcdOperation operation{.on_success = {step()}};
    if (below(3) != 0) return operation;
    EtcdCondition condition{.key = key()};
    (below(3) == 0 ? condition.version : condition.mod_revision) = store.revision - below(2);
    if (below(3) == 0) condition = {.key = condition.key};
    operation.conditions = {condition};
    operation.on_success.push_back({.key = "a", .end = "z"});
    operation.on_failure = {step()};
    return operation;
  }

  uint64_t state_;
  std::deque<Entry> entries_;
};

TEST(Etcd, AgreesWithASearchOverAllOrders) {
  std::map<CheckStatus, int> verdicts;
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    const RandomEtcdHistory history(seed, 8, true);
    std::vector<const EtcdOperation*> all;
    int64_t first_revision = INT64_MAX;
    for (const EtcdOperation& operation : history.operations) {
      all.push_back(&operation);
      if (operation.entry->ok()) first_revision = std::min(first_revision, operation.revision);
    }
    const WorkloadOutcome outcome = check_etcd(history.operations, {.all_clients = true});
    ++verdicts[outcome.status()];
    if (outcome.status() == CheckStatus::kInconclusive) {
      EXPECT_GT(first_revision, 2) << "seed " << seed << ": " << outcome.undecided;
      continue;
    }
    ASSERT_EQ(outcome.status() == CheckStatus::kPass, has_order({}, all)) << "seed " << seed;
  }
  EXPECT_GT(verdicts[CheckStatus::kPass], 500);
  EXPECT_GT(verdicts[CheckStatus::kViolation], 500);
}

TEST(Etcd, PassesACorrectStoreAndAccusesNoPartOfItsHistory) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    RandomEtcdHistory history(seed, 40, false);
    const WorkloadOutcome whole = check_etcd(history.operations, {.all_clients = true});
    ASSERT_EQ(whole.status(), CheckStatus::kPass) << "seed " << seed << ": " << whole.undecided;
    std::erase_if(history.operations, [&](const EtcdOperation&) { return history.below(3) == 0; });
    const WorkloadOutcome part = check_etcd(history.operations, {.max_steps = 1000});
    ASSERT_TRUE(part.anomalies.empty()) << "seed " << seed << ": " << part.anomalies[0].message;
  }
}

}  // namespace
}  // namespace seedbed
