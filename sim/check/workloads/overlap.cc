#include "sim/check/workloads/overlap.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/cause_index.h"
#include "sim/check/excused.h"
#include "sim/check/run_history.h"
#include "sim/check/workloads/accessed_keys.h"
#include "sim/history/history.h"
#include "sim/history/orders.h"

namespace seedbed {
namespace {

bool may_write(const History& history, const Entry& entry) {
  const Operation& what = entry.operation;
  if (!entry.is_transaction()) {
    return what.function != kReadAll && what.function != kGet && !shop::only_reads(what);
  }
  return std::ranges::any_of(history.steps(entry),
                             [](const Step& step) { return step.kind != StepKind::kRead; });
}

// Two operations that accessed a key at the same time.
struct OverlappingPair {
  const Entry* earlier = nullptr;
  const Entry* later = nullptr;
  std::string key;
};

// The operations on one key that may still be running, in the order of their invocations.
struct RunningOnKey {
  std::vector<const Entry*> all;
  std::vector<const Entry*> writers;
};

// Drops operations that ended before `entry` began: they precede every later entry as well.
const Entry* latest_overlapping(std::vector<const Entry*>& running, const Entry& entry) {
  while (!running.empty() && precedes(*running.back(), entry)) running.pop_back();
  return running.empty() ? nullptr : running.back();
}

CauseIndex<OverlappingPair> overlapping_pairs(const History& history) {
  CauseIndex<OverlappingPair> pairs;
  std::map<std::string, RunningOnKey> running;
  for (const Entry& entry : history.entries()) {
    const bool writes = may_write(history, entry);
    const bool is_atomic_read =
        !writes && !entry.is_transaction() && !shop::concerns(entry.operation);
    if (is_atomic_read || entry.outcome() == Outcome::kFail) continue;
    for (const std::string& key : keys_accessed(history, entry)) {
      RunningOnKey& others = running[key];
      if (const Entry* other = latest_overlapping(writes ? others.all : others.writers, entry)) {
        pairs.add({key}, entry.invoked, {.earlier = other, .later = &entry, .key = key});
      }
      others.all.push_back(&entry);
      if (writes) others.writers.push_back(&entry);
    }
  }
  return pairs;
}

Fact began(const Entry& entry, std::string_view so) {
  return {.event = entry.invoked,
          .time = entry.invoked_at,
          .node = entry.client,
          .text = fmt::format("begins {}{}", to_string(entry.operation), so)};
}

class OverlapExcused final : public ExcusedChecker {
 public:
  OverlapExcused(Excuse excuse, std::unique_ptr<Checker> inner)
      : ExcusedChecker(std::move(inner)), excuse_(std::move(excuse)) {}

  EventKinds interests() const override {
    return ExcusedChecker::interests()
        .with(EventKind::kInvoke)
        .with(EventKind::kReturn)
        .with(EventKind::kFault);
  }
  void share(const std::shared_ptr<RunHistory>& history) override {
    ExcusedChecker::share(history);
    history_ = history;
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kFault) {
      if (event.name == "duplicate_request") duplicates_[event.node].push_back(event.index);
      return;
    }
    ExcusedChecker::on_event(event);
    history_->follow(event);
  }

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override {
    if (!std::exchange(indexed_, true)) {
      pairs_ = overlapping_pairs(history_->so_far());
      index_duplicates(history_->so_far());
    }
    Excuse excuse = excuse_;
    if (const OverlappingPair* pair = pairs_.latest_before(broken)) {
      const std::string so = fmt::format(" before that has ended; both concern {}", pair->key);
      excuse.facts = {began(*pair->earlier, ""), began(*pair->later, so)};
    } else if (const Entry* const* entry = duplicated_.latest_before(broken)) {
      excuse.facts = {began(**entry, ", and asks for it twice")};
    } else {
      return std::nullopt;
    }
    return excuse;
  }

  // Two requests for one operation may be carried out at the same time, too.
  void index_duplicates(const History& history) {
    for (const Entry& entry : history.entries()) {
      const std::vector<EventIndex>& events = duplicates_[entry.client];
      const auto at = std::lower_bound(events.begin(), events.end(), entry.invoked);
      const bool during =
          at != events.end() && (entry.returned == kNoEvent || *at <= entry.returned);
      if (during && may_write(history, entry)) {
        duplicated_.add(keys_accessed(history, entry), *at, &entry);
      }
    }
  }

  Excuse excuse_;
  std::map<NodeId, std::vector<EventIndex>> duplicates_;  // duplicate_request faults, by client
  bool indexed_ = false;  // the two indexes are built for the first violation
  CauseIndex<OverlappingPair> pairs_;
  CauseIndex<const Entry*> duplicated_;
  std::shared_ptr<RunHistory> history_ = std::make_shared<RunHistory>();
};

}  // namespace

std::unique_ptr<Checker> make_overlap_excused(std::string weakness, std::string because,
                                              std::unique_ptr<Checker> inner) {
  return std::make_unique<OverlapExcused>(
      Excuse{.weakness = std::move(weakness), .because = std::move(because), .facts = {}},
      std::move(inner));
}

}  // namespace seedbed
