// The checks of the goods and money in the services' ledgers.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/saga/checks/course.h"
#include "protocols/saga/checks/effects.h"
#include "protocols/saga/checks/invariants.h"
#include "protocols/saga/checks/store_checker.h"
#include "protocols/saga/shop/business.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/words.h"
#include "sim/core/hash_map.h"

namespace seedbed::saga {
namespace {

using services::RowTable;
using services::Status;

constexpr std::string_view kShelf = "/shelf";
constexpr std::string_view kHeld = "/held/";

std::string_view unit_of(std::string_view row) { return row.substr(0, row.find('/')); }

// Returns the saga that owns `row`, or nothing for a shared row.
std::optional<SagaId> owner_of(std::string_view row) {
  return saga_from(row.substr(row.rfind('/') + 1));
}

class AddsUp final : public StoreChecker {
 public:
  AddsUp(DisksPtr disks, Floor floor)
      : StoreChecker("AddsUp", std::move(disks)), floor_(std::move(floor)) {}

 private:
  void look(const TraceEvent& event, const Committed& committed) override {
    for (const auto& [row, before, value] : committed.changes) {
      if (value >= (owner_of(row) ? 0 : floor_(std::string(row)))) continue;
      violate(
          event,
          fmt::format("{} gives what is not there: {} comes to {}", committed.service, row, value),
          {fact(committed.moment, fmt::format("commits {}", committed.transaction.key))},
          {.actual = fmt::format(
               "{} is {}: {}", row, value,
               value < 0 ? "more was undone than had been done" : "the step took effect twice"),
           .expected = "what is there, or a refusal"});
    }
    // The rows summed to zero before, or that was reported, so it is enough to sum the changes.
    sums_.clear();
    for (const auto& [row, before, value] : committed.changes) {
      const std::string_view unit = unit_of(row);
      auto sum = std::find_if(sums_.begin(), sums_.end(),
                              [&](const Sum& one) { return one.first >= unit; });
      if (sum == sums_.end() || sum->first != unit) sum = sums_.emplace(sum, unit, 0);
      sum->second += value - before;
    }
    for (const auto& [unit, sum] : sums_) {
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
  using Sum = std::pair<std::string_view, int64_t>;
  std::vector<Sum> sums_;  // for the current transaction, sorted by unit
};

class EachStepOnce final : public StoreChecker {
 public:
  explicit EachStepOnce(DisksPtr disks) : StoreChecker("EachStepOnce", std::move(disks)) {}

 private:
  // A row that a saga owns, at any service.
  struct Row {
    std::string name;
    int64_t value = 0;
    bool due = false;  // true if a step of the saga changes this row
    int64_t most = 0;  // the greatest change by one step
    // The sum of the changes by all steps.
    int64_t sum = 0;
  };
  struct Owned {
    std::vector<Row> rows;  // a handful
    bool knows_dues = false;
    Moment last;

    // Finds or adds the row `name`. The reference is valid until the next call.
    Row& row(std::string_view name) {
      constexpr size_t kUsualRows = 8;
      for (Row& one : rows) {
        if (one.name == name) return one;
      }
      rows.reserve(kUsualRows);
      return rows.emplace_back(Row{.name = std::string(name)});
    }
  };

  void look(const TraceEvent& event, const Logged& logged) override {
    if (logged.record.kind == Kind::kEnd) judge_end(event, logged.record.saga);
  }

  void look(const TraceEvent& event, const Committed& committed) override {
    changed_.clear();
    for (const auto& [row, before, value] : committed.changes) {
      const std::optional<SagaId> owner = owner_of(row);
      if (!owner) continue;
      Owned& owned = owned_[*owner];
      owned.last = committed.moment;
      changed_.push_back(*owner);
      learn_dues(*owner, owned);
      Row& held = owned.row(row);
      held.value = value;
      const int64_t most = held.most;
      if (value >= 0 && value <= most) continue;
      violate(
          event,
          fmt::format("{} has {} for {}, where it may have 0 to {}", committed.service, value, row,
                      most),
          {fact(committed.moment, "commits " + services::in_words(committed.transaction.copy()))},
          {.actual = fmt::format("{} is {}", row, value),
           .expected = fmt::format("0 to {}: a step is done once, and taken back once", most)});
    }
    std::sort(changed_.begin(), changed_.end());
    for (const SagaId& id : changed_) judge_end(event, id);
  }

  // Computes the expected effects of the saga `id`, once the log has its order.
  void learn_dues(const SagaId& id, Owned& owned) const {
    if (owned.knows_dues) return;
    const Course* course = courses().find(id);
    const std::optional<Order> order = course ? order_from(course->input) : std::nullopt;
    if (!order) return;
    owned.knows_dues = true;
    const std::string saga = to_string(id);
    for (const Step& step : course->steps()) {
      effect_of(step.name, *order, saga, [&](std::string_view name, int64_t amount) {
        Row& row = owned.row(name);
        row.due = true;
        row.most = std::max(row.most, amount);
        row.sum += amount;
      });
    }
  }

  // True if a step that was written off accounts for `excess` in that row: the service may never
  // have carried out the step, or its compensation.
  static bool is_written_off(const SagaId& id, const Course& course, std::string_view row,
                             int64_t excess) {
    const std::optional<Order> order = order_from(course.input);
    bool explained = false;
    for (uint32_t step = 0; order && step < course.steps().size(); ++step) {
      if (!course.is_written_off(step)) continue;
      effect_of(course.steps()[step].name, *order, to_string(id),
                [&](std::string_view name, int64_t amount) {
                  explained =
                      explained || (name == row && excess == (course.turned ? amount : -amount));
                });
    }
    return explained;
  }

  // Compares the rows of the saga `id` with its outcome, if it has ended.
  void judge_end(const TraceEvent& event, const SagaId& id) {
    const Course* course = courses().find(id);
    if (course == nullptr || !course->ended) return;
    Owned& owned = owned_[id];
    learn_dues(id, owned);
    const Row* wrong = nullptr;  // the first by name
    for (const Row& row : owned.rows) {
      const int64_t excess = row.value - (course->turned ? 0 : row.sum);
      if (!row.due || excess == 0 || is_written_off(id, *course, row.name, excess)) continue;
      if (wrong == nullptr || row.name < wrong->name) wrong = &row;
    }
    if (wrong == nullptr) return;
    const int64_t amount = course->turned ? 0 : wrong->sum;
    violate(
        event,
        fmt::format("{} is {}, and {} comes to {} instead of {}", to_string(id),
                    course->turned ? "taken back" : "completed", wrong->name, wrong->value, amount),
        {fact(owned.last, "the last that a service did for it"),
         fact(course->last, fmt::format("{} has ended", to_string(id)))},
        {.actual = fmt::format("{} is {}", wrong->name, wrong->value),
         .expected =
             fmt::format("{}, as it was {}", amount, course->turned ? "taken back" : "completed")});
  }

  HashMap<SagaId, Owned> owned_;
  std::vector<SagaId> changed_;  // by the current transaction
};

class MoneyTraced final : public StoreChecker {
 public:
  explicit MoneyTraced(DisksPtr disks) : StoreChecker("MoneyTraced", std::move(disks)) {}

 private:
  void look(const TraceEvent& event, const Committed& committed) override {
    const bool of_money = committed.service == kProvider || committed.service == kPayment;
    const std::string_view key = committed.transaction.key;
    if (of_money && !key.empty())
      judge(event, std::string(key.substr(0, key.find('/'))), committed);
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
    return disks().store(service).rows().find(row).value_or(0);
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
    std::map<SagaId, int64_t> held;  // reservations of `item` at that moment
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
      const int64_t left = pieces_ + rows_.find(order->item + std::string(kShelf)).value_or(0);
      refusals_.push_back({.key = std::string(key),
                           .item = order->item,
                           .missing = order->pieces - left,
                           .held = held(order->item),
                           .moment = committed.moment});
    }
    for (const auto& [row, before, value] : committed.changes) {
      if (value == 0) {
        rows_.erase(row);
      } else {
        rows_.put(row, value);
      }
    }
  }

  std::map<SagaId, int64_t> held(const std::string& item) const {
    std::map<SagaId, int64_t> held;
    for (const auto& [row, value] : rows_.starting_with(item + std::string(kHeld))) {
      const std::optional<SagaId> owner = owner_of(row);
      if (owner && value > 0) held[*owner] = value;
    }
    return held;
  }

  void tell(const Refusal& refusal, int64_t came_back) {
    const std::string message =
        fmt::format("{} was refused for want of {} {}, while others held {} that came back",
                    refusal.key, refusal.missing, refusal.item, came_back);
    std::vector<Fact> facts{fact(refusal.moment, "refuses " + refusal.key)};
    if (refusal.missing <= 0) {
      conclude(CheckStatus::kViolation,
               fmt::format("{} was refused, though enough of {} was on the shelf", refusal.key,
                           refusal.item),
               std::move(facts), refusal.moment.event,
               {.actual = fmt::format("{} is refused", refusal.key),
                .expected = "a reservation",
                .keys = {refusal.item}});
    } else if (locks_) {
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
  RowTable rows_;  // of the inventory
  std::vector<Refusal> refusals_;
};

}  // namespace

std::unique_ptr<Checker> make_adds_up(DisksPtr disks, Floor floor) {
  return std::make_unique<AddsUp>(std::move(disks), std::move(floor));
}
std::unique_ptr<Checker> make_adds_up(DisksPtr disks, int64_t pieces) {
  return make_adds_up(std::move(disks), [pieces](const std::string& row) {
    if (row.ends_with(kShelf)) return -pieces;
    return row.starts_with("money/") && row != "money/owed" ? -kFunds : INT64_MIN;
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
