// What the services have in their books: goods, money, and whose they are.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "protocols/saga/checks/course.h"
#include "protocols/saga/checks/effects.h"
#include "protocols/saga/checks/invariants.h"
#include "protocols/saga/checks/store_checker.h"
#include "protocols/saga/shop/business.h"
#include "protocols/services/words.h"
#include "sim/core/hash_map.h"

namespace seedbed::saga {
namespace {

using services::Rows;
using services::Status;

constexpr std::string_view kShelf = "/shelf";
constexpr std::string_view kHeld = "/held/";

std::string unit_of(const std::string& row) { return row.substr(0, row.find('/')); }

// The saga to which a row belongs; nothing if it belongs to all.
std::optional<SagaId> owner_of(const std::string& row) {
  return saga_from(std::string_view(row).substr(row.rfind('/') + 1));
}

class AddsUp final : public StoreChecker {
 public:
  AddsUp(DisksPtr disks, Floor floor)
      : StoreChecker("AddsUp", std::move(disks)), floor_(std::move(floor)) {}

 private:
  void look(const TraceEvent& event, const Committed& committed) override {
    std::set<std::string> units;
    for (const auto& [row, value] : committed.transaction.rows) {
      units.insert(unit_of(row));
      sums_[{committed.service, unit_of(row)}] += value - committed.rows.at(row);
      if (value >= (owner_of(row) ? 0 : floor_(row))) continue;
      violate(
          event,
          fmt::format("{} gives what is not there: {} comes to {}", committed.service, row, value),
          {fact(committed.moment, fmt::format("commits {}", committed.transaction.key))},
          {.actual = fmt::format(
               "{} is {}: {}", row, value,
               value < 0 ? "more was undone than had been done" : "the step took effect twice"),
           .expected = "what is there, or a refusal"});
    }
    for (const std::string& unit : units) {
      const int64_t sum = sums_[{committed.service, unit}];
      if (sum == 0) continue;
      violate(event,
              fmt::format("the books of {} do not add up: {} {} of {}", committed.service,
                          std::abs(sum), sum > 0 ? "too many" : "are lost", unit),
              {fact(committed.moment, fmt::format("commits {}", committed.transaction.key))},
              {.actual = fmt::format("{} {:+}", unit, sum),
               .expected = "what one row gains, another one loses"});
    }
  }

  Floor floor_;
  HashMap<std::pair<std::string, std::string>, int64_t> sums_;  // by service and unit
};

class EachStepOnce final : public StoreChecker {
 public:
  explicit EachStepOnce(DisksPtr disks) : StoreChecker("EachStepOnce", std::move(disks)) {}

 private:
  // What the steps of a saga give a row.
  struct Due {
    int64_t most = 0;  // any one of them
    int64_t sum = 0;
  };
  using Dues = std::map<std::string, Due>;  // by row
  // What a saga has in anybody's books.
  struct Owned {
    Rows rows;
    Dues dues;
    Moment last;
  };

  void look(const TraceEvent& event, const Logged& logged) override {
    if (logged.record.kind == Kind::kEnd) judge_end(event, logged.record.saga);
  }

  void look(const TraceEvent& event, const Committed& committed) override {
    std::set<SagaId> changed;
    for (const auto& [row, value] : committed.transaction.rows) {
      const std::optional<SagaId> owner = owner_of(row);
      if (!owner) continue;
      Owned& owned = owned_[*owner];
      owned.rows[row] = value;
      owned.last = committed.moment;
      changed.insert(*owner);
      const Dues& dues = dues_of(*owner, owned);
      const auto due = dues.find(row);
      const int64_t most = due == dues.end() ? 0 : due->second.most;
      if (value >= 0 && value <= most) continue;
      violate(event,
              fmt::format("{} has {} for {}, where it may have 0 to {}", committed.service, value,
                          row, most),
              {fact(committed.moment, "commits " + services::in_words(committed.transaction))},
              {.actual = fmt::format("{} is {}", row, value),
               .expected = fmt::format("0 to {}: a step is done once, and taken back once", most)});
    }
    for (const SagaId& id : changed) judge_end(event, id);
  }

  // Empty as long as the log does not have its order.
  const Dues& dues_of(const SagaId& id, Owned& owned) const {
    if (!owned.dues.empty()) return owned.dues;
    const Course* course = courses().find(id);
    const std::optional<Order> order = course ? order_from(course->input) : std::nullopt;
    if (!order) return owned.dues;
    const std::string saga = to_string(id);
    for (const Step& step : course->plan.steps()) {
      for (const auto& [row, amount] : effect_of(step.name, *order, saga)) {
        Due& due = owned.dues[row];
        due = {.most = std::max(due.most, amount), .sum = due.sum + amount};
      }
    }
    return owned.dues;
  }

  // If it has ended.
  void judge_end(const TraceEvent& event, const SagaId& id) {
    const Course* course = courses().find(id);
    if (course == nullptr || !course->ended || course->by_hand) return;
    Owned& owned = owned_[id];
    for (const auto& [row, due] : dues_of(id, owned)) {
      const int64_t amount = course->turned ? 0 : due.sum;
      const auto held = owned.rows.find(row);
      const int64_t value = held == owned.rows.end() ? 0 : held->second;
      if (value == amount) continue;
      violate(event,
              fmt::format("{} is {}, and {} comes to {} instead of {}", to_string(id),
                          course->turned ? "taken back" : "completed", row, value, amount),
              {fact(owned.last, "the last that a service did for it"),
               fact(course->last, fmt::format("{} has ended", to_string(id)))},
              {.actual = fmt::format("{} is {}", row, value),
               .expected = fmt::format("{}, as it was {}", amount,
                                       course->turned ? "taken back" : "completed")});
    }
  }

  HashMap<SagaId, Owned> owned_;
};

class MoneyTraced final : public StoreChecker {
 public:
  explicit MoneyTraced(DisksPtr disks) : StoreChecker("MoneyTraced", std::move(disks)) {}

 private:
  void look(const TraceEvent& event, const Committed& committed) override {
    const bool of_money = committed.service == kProvider || committed.service == kPayment;
    const std::string& key = committed.transaction.key;
    if (of_money && !key.empty()) judge(event, key.substr(0, key.find('/')), committed);
  }

  void judge(const TraceEvent& event, const std::string& saga, const Committed& committed) {
    const int64_t taken = at(kProvider, "money/shop/" + saga);
    const int64_t charged = at(kPayment, "money/charged/" + saga);
    if (taken == charged) return;
    for (const auto& [number, post] : disks().store(kPayment).posts()) {
      if (post.work == saga) return;
    }
    violate(
        event,
        fmt::format("the provider has taken {} for {}, the shop's books say {}, and nobody asks",
                    taken, saga, charged),
        {fact(committed.moment, fmt::format("commits {}", committed.transaction.key))},
        {.actual = fmt::format("the provider has taken {}", taken),
         .expected = fmt::format("{}, as the shop's books say, or a question under way", charged)});
  }

  int64_t at(std::string_view service, const std::string& row) const {
    const Rows& rows = disks().store(service).rows();
    const auto place = rows.find(row);
    return place == rows.end() ? 0 : place->second;
  }
};

class Isolated final : public StoreChecker {
 public:
  Isolated(DisksPtr disks, int64_t pieces, bool locks)
      : StoreChecker("Isolated", std::move(disks)), pieces_(pieces), locks_(locks) {}

  void finish() override {
    for (const Refusal& refusal : refusals_) {
      int64_t came_back = 0;
      for (const auto& [holder, pieces] : refusal.held) {
        const Course* course = courses().find(holder);
        if (course != nullptr && course->ended && course->turned) came_back += pieces;
      }
      if (came_back >= refusal.missing) tell(refusal, came_back);
    }
  }

 private:
  struct Refusal {
    std::string key;
    std::string item;
    int64_t missing = 0;
    std::map<SagaId, int64_t> held;  // by others at that moment
    Moment moment;
  };

  void look(const TraceEvent& /*event*/, const Committed& committed) override {
    if (committed.service != kInventory) return;
    const bool refused = committed.transaction.entry.status == Status::kRefused;
    const std::string_view key = committed.transaction.key;
    const auto id = refused ? saga_from(key.substr(0, key.find('/'))) : std::nullopt;
    const Course* course = id ? courses().find(*id) : nullptr;
    const std::optional<Order> order = course ? order_from(course->input) : std::nullopt;
    if (order) {
      const auto shelf = rows_.find(order->item + std::string(kShelf));
      const int64_t left = pieces_ + (shelf == rows_.end() ? 0 : shelf->second);
      refusals_.push_back({.key = committed.transaction.key,
                           .item = order->item,
                           .missing = order->pieces - left,
                           .held = held(order->item),
                           .moment = committed.moment});
    }
    for (const auto& [row, value] : committed.transaction.rows) rows_[row] = value;
  }

  std::map<SagaId, int64_t> held(const std::string& item) const {
    std::map<SagaId, int64_t> held;
    const std::string prefix = item + std::string(kHeld);
    for (auto row = rows_.lower_bound(prefix); row != rows_.end(); ++row) {
      if (!row->first.starts_with(prefix)) break;
      const std::optional<SagaId> owner = owner_of(row->first);
      if (owner && row->second > 0) held[*owner] = row->second;
    }
    return held;
  }

  void tell(const Refusal& refusal, int64_t came_back) {
    const std::string message =
        fmt::format("{} was refused for want of {} {}, while others held {} that came back",
                    refusal.key, refusal.missing, refusal.item, came_back);
    std::vector<Fact> facts{fact(refusal.moment, "refuses " + refusal.key)};
    if (locks_) {
      conclude(CheckStatus::kViolation, message, std::move(facts), refusal.moment.event,
               {.actual = fmt::format("{} is refused", refusal.key),
                .expected =
                    fmt::format("it waits: what others hold of {} may come back", refusal.item)});
    } else {
      excuse_by("SAGA-W1", CheckStatus::kViolation, message, std::move(facts),
                refusal.moment.event);
    }
  }

  int64_t pieces_;
  bool locks_;
  Rows rows_;  // of the inventory
  std::vector<Refusal> refusals_;
};

}  // namespace

std::unique_ptr<Checker> make_adds_up(DisksPtr disks, Floor floor) {
  return std::make_unique<AddsUp>(std::move(disks), std::move(floor));
}
std::unique_ptr<Checker> make_adds_up(DisksPtr disks, int64_t pieces) {
  return make_adds_up(std::move(disks), [pieces](const std::string& row) {
    if (row.ends_with(kShelf)) return -pieces;
    return row.starts_with("money/a") ? -kFunds : INT64_MIN;
  });
}
std::unique_ptr<Checker> make_each_step_once(DisksPtr disks) {
  return std::make_unique<EachStepOnce>(std::move(disks));
}
std::unique_ptr<Checker> make_money_traced(DisksPtr disks) {
  return std::make_unique<MoneyTraced>(std::move(disks));
}
std::unique_ptr<Checker> make_isolated(DisksPtr disks, int64_t pieces, bool locks) {
  return std::make_unique<Isolated>(std::move(disks), pieces, locks);
}

}  // namespace seedbed::saga
