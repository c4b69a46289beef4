#include "sim/check/isolation/whole_orders.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <numeric>

#include "sim/check/counterexample/counterexample.h"
#include "sim/check/counterexample/sequential_example.h"
#include "sim/check/linear/linearizability.h"
#include "sim/check/linear/sequential.h"
#include "sim/history/balances.h"

namespace seedbed {
namespace {

constexpr size_t kMostNamed = 6;

// Each operation does one thing to one object, or to two accounts, and reads no other.
bool has_single_writes(const Model& model) {
  constexpr std::string_view kNames[] = {"register", "cas-register", "kv",
                                         "counter",  "set",          "list",
                                         "bank",     "accounts",     "indebted-bank"};
  return std::find(std::begin(kNames), std::end(kNames), model.name) != std::end(kNames);
}

// A copy without session order: each operation gets its own client.
History apart(const History& history) {
  HistoryParts parts = history.parts();
  for (uint32_t i = 0; i < parts.entries.size(); ++i) parts.entries[i].client = NodeId{i};
  return History(std::move(parts));
}

std::string example_of(const History& history, const Model& model) {
  const SequentialExample example = sequential_example(history, model);
  std::string text = fmt::format("no order explains {}",
                                 example.kept.size() == 1
                                     ? "this operation"
                                     : fmt::format("these {} operations", example.kept.size()));
  for (size_t i = 0; i < example.kept.size() && i < kMostNamed; ++i) {
    const Entry& entry = entry_of(history, example.kept[i].id);
    text += i == 0 ? ": " : "; ";
    text += to_string(history, entry);
    text += example.kept[i].happened ? ' ' + describe(history, entry) : " perhaps happened";
  }
  return text + (example.kept.size() > kMostNamed ? " ..." : "");
}

// --- What a single read shows ---

// Bounds on the sum of any subset of a counter's additions.
struct Sums {
  int64_t least = 0, most = 0, unit = 0;
  bool known = true;  // false if the sums overflow

  void add(int64_t amount) {
    known = known &&
            !__builtin_add_overflow(amount > 0 ? most : least, amount, amount > 0 ? &most : &least);
    unit = std::gcd(unit, amount);
  }
  bool have(int64_t sum) const {
    if (!known || sum == 0) return true;
    return sum >= least && sum <= most && sum % unit == 0;
  }
};

int64_t number_in(const std::string& text) {
  int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

std::string beyond_all_sums(const History& history) {
  std::map<std::string_view, Sums> sums;
  for (const Entry& entry : history.entries()) {
    const Operation& operation = entry.operation;
    if (operation.function == kRead || entry.outcome() == Outcome::kFail) continue;
    sums[operation.key].add(operation.function == kDecrement ? -operation.amount
                                                             : operation.amount);
  }
  const int64_t initial = number_in(history.convention().initial.value_or("0"));
  for (const Entry& entry : history.entries()) {
    if (entry.operation.function != kRead || !entry.ok()) continue;
    const Response& answer = entry.response;
    if (!answer.output && !answer.is_number) continue;
    int64_t sum = answer.output ? number_in(*answer.output) : answer.number;
    if (__builtin_sub_overflow(sum, initial, &sum)) continue;
    if (sums[entry.operation.key].have(sum)) continue;
    return fmt::format("{} {}, and no part of the additions makes that", to_string(history, entry),
                       describe(history, entry));
  }
  return "";
}

bool comes_before(const Entry& a, const Entry& b, Along along) {
  const bool own = a.client == b.client && a.ok() && along == Along::kSessions;
  return own || (along == Along::kTime && precedes(a, b));
}

// Whether `level` allows a transfer to overwrite another unseen, or a reader to see a later
// transfer without an earlier one.
bool may_be_lost(const History& history, const LevelInfo& level) {
  std::map<std::string_view, const Entry*> last;  // the last transfer per account
  for (const Entry& entry : history.entries()) {
    if (entry.operation.function != kTransfer || entry.outcome() == Outcome::kFail) continue;
    for (const std::string* account : {&entry.operation.key, &entry.operation.argument}) {
      const Entry*& before = last[*account];
      const bool ordered =
          before == &entry || before == nullptr ||
          (level.strength >= Strength::kCausal && comes_before(*before, entry, level.along));
      if (!ordered) return true;
      before = &entry;
    }
  }
  return false;
}

// Describes a read whose balances have the wrong total; empty if there is none.
std::string other_sum(const History& history) {
  const auto& initial = history.convention().initial;
  if (!initial) return "";
  for (const Entry& entry : history.entries()) {
    const Response& answer = entry.response;
    const bool wrong = answer.output && answer.output->starts_with(kWrongAccounts);
    if (!entry.ok() || answer.balances.empty() || wrong) continue;
    int64_t sum = 0;
    for (const Balance& balance : answer.balances) {
      if (__builtin_add_overflow(sum, balance.amount, &sum)) return "";
    }
    if (sum == number_in(*initial)) continue;
    return fmt::format("{} {}, which is {} together, but the accounts hold {}",
                       to_string(history, entry), describe(history, entry), sum, *initial);
  }
  return "";
}

// A read that no order of whole operations explains, and whether the level forbids it.
struct Oddity {
  std::string why;  // empty: there is none
  bool forbidden = false;
};

Oddity oddity(const History& history, const Model& model, const LevelInfo& level) {
  if (model.name == "counter") {
    return {beyond_all_sums(history), level.strength >= Strength::kReadCommitted};
  }
  if (model.name != "accounts" && !model.name.ends_with("bank")) return {};
  std::string why = other_sum(history);
  if (why.empty() || level.strength >= Strength::kSnapshot) return {std::move(why), true};
  const bool lost = level.strength < Strength::kReadAtomic || may_be_lost(history, level);
  return {std::move(why), !lost};
}

std::string doubt(const LevelInfo& level, bool single_writes) {
  return fmt::format(
      "no order of whole operations explains them, which {} forbids; whether {} does cannot be "
      "told, "
      "for updates that overlap may be lost there",
      single_writes ? "snapshot-isolation" : "serializable", level.name);
}

// --- Orders of whole operations ---

// The result of a search for an order of whole operations.
struct Asked {
  CheckStatus status = CheckStatus::kInconclusive;
  std::string why;
  uint64_t operations = 0;
};

Asked ask(const History& history, const Model& model, Along along, uint64_t max_steps) {
  if (along == Along::kTime) {
    const CheckOutcome outcome =
        check_linearizable(history, model, {.max_steps = max_steps, .orders = false});
    return {outcome.status, outcome.message, outcome.operations};
  }
  const SequentialOutcome outcome = check_sequential(history, model, {.max_steps = max_steps});
  return {outcome.status, outcome.why, outcome.operations};
}

}  // namespace

WholeOrders judge_whole_orders(const History& history, const Model& model, const LevelInfo& level,
                               uint64_t max_steps) {
  WholeOrders orders;
  const bool single_writes = has_single_writes(model);
  if (Oddity odd = oddity(history, model, level); !odd.why.empty()) {
    const auto ok = [](const Entry& entry) { return entry.ok(); };
    const auto& entries = history.entries();
    return {.status = odd.forbidden ? LevelStatus::kBroken : LevelStatus::kUndecided,
            .why = odd.forbidden ? odd.why : odd.why + "; " + doubt(level, single_writes),
            .evaluated = static_cast<uint64_t>(std::count_if(entries.begin(), entries.end(), ok))};
  }
  const bool alone = level.along == Along::kNothing;
  const History own = alone ? apart(history) : History();
  const History& judged = alone ? own : history;
  const Asked asked = ask(judged, model, level.along, max_steps);
  orders.evaluated = asked.operations;
  orders.why = asked.why;
  if (asked.operations == 0) {
    if (orders.why.empty()) {
      orders.why = "no operation is known to have happened: nothing was judged";
    }
    return orders;
  }
  if (asked.status == CheckStatus::kPass) {
    orders.status = LevelStatus::kKept;
    return orders;
  }
  const Strength refuted = single_writes ? Strength::kSnapshot : Strength::kSerializable;
  if (asked.status == CheckStatus::kViolation && level.strength >= refuted) {
    orders.status = LevelStatus::kBroken;
    if (orders.why.empty()) orders.why = example_of(judged, model);
    return orders;
  }
  if (asked.status == CheckStatus::kViolation) orders.why = doubt(level, single_writes);
  return orders;
}

}  // namespace seedbed
