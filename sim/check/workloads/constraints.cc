#include "sim/check/workloads/constraints.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/entry_fact.h"
#include "sim/history/customers.h"

namespace seedbed {
namespace {

// Something that holds for a time: a row refers to a customer, or a customer has an address.
struct Tie {
  std::string_view from;
  std::string_view to;

  auto operator<=>(const Tie&) const = default;
};

bool may_have_happened(const Entry& entry) {
  return entry.outcome() != Outcome::kFail && !refusal(entry.operation, entry.response);
}
bool has_happened(const Entry& entry) { return entry.ok() && may_have_happened(entry); }

bool begins(const Operation& what, const Tie& tie) {
  const bool ties = what.function == kRefer || what.function == kClaim;
  return ties && what.key == tie.from && what.argument == tie.to;
}
bool ends(const Operation& what, const Tie& tie) {
  if (what.function == kDeleteCustomer) return what.key == tie.from || what.key == tie.to;
  if (what.key != tie.from) return false;
  if (what.function == kDelete) return true;
  return (what.function == kRefer || what.function == kClaim) && what.argument != tie.to;
}

// --- What reads found ---

// By key; nullopt: there was nothing.
using Rows = std::map<std::string_view, std::optional<std::string_view>>;

Rows found_by(const History& history, const Entry& entry) {
  Rows found;
  if (!entry.ok()) return found;
  for (const Step& step : history.steps(entry)) {
    if (step.kind != StepKind::kRead) continue;
    const bool is_there = step.found == Found::kValue;
    found[history.text(step.key)] =
        is_there ? std::optional(history.text(step.value)) : std::nullopt;
  }
  return found;
}

std::vector<Tie> ties_of(const Rows& found) {
  std::vector<Tie> ties;
  for (const auto& [key, value] : found) {
    if (value && *value != kNobody) ties.push_back({key, *value});
  }
  return ties;
}

// --- What is told of it ---

std::string to_string(const Tie& tie) {
  return fmt::format("{} {} {}", tie.from, is_customer(tie.from) ? "has" : "refers to", tie.to);
}

std::vector<Fact> by_time(std::vector<Fact> facts) {
  std::stable_sort(facts.begin(), facts.end(),
                   [](const Fact& a, const Fact& b) { return a.event < b.event; });
  return facts;
}

// The operations that may have happened, by their key, in the order of their invocations.
class OperationsByKey {
 public:
  explicit OperationsByKey(const History& history) {
    for (const Entry& entry : history.entries()) {
      if (entry.is_transaction() || !may_have_happened(entry)) continue;
      entries_[entry.operation.key].push_back(&entry);
    }
  }

  std::span<const Entry* const> of(std::string_view key) const {
    const auto place = entries_.find(key);
    if (place == entries_.end()) return {};
    return place->second;
  }

 private:
  std::map<std::string_view, std::vector<const Entry*>> entries_;
};

// Of entries in the order of their invocations, those that began before the event.
std::span<const Entry* const> invoked_before(std::span<const Entry* const> entries, EventIndex at) {
  const auto end = std::ranges::partition_point(
      entries, [&](const Entry* entry) { return entry->invoked < at; });
  return {entries.begin(), end};
}

// The last operation before the end of `before` that may have done it; nullptr if there is none.
template <class Does>
const Entry* last(const OperationsByKey& operations, const Entry& before, const Tie& tie,
                  Does does) {
  const auto earlier = invoked_before(operations.of(tie.from), before.returned);
  const auto found = std::find_if(earlier.rbegin(), earlier.rend(),
                                  [&](const Entry* entry) { return does(entry->operation, tie); });
  return found == earlier.rend() ? nullptr : *found;
}

std::vector<std::string> keys_of(const Tie& tie) {
  return {std::string(tie.from), std::string(tie.to)};
}

void add(const Entry* entry, std::vector<Fact>& facts) {
  if (entry != nullptr) facts.push_back(entry_fact(*entry));
}

}  // namespace

// --- Foreign keys ---

void ForeignKeysChecker::judge(const History& history) {
  const OperationsByKey operations(history);
  for (const Entry& entry : history.entries()) {
    const Rows found = found_by(history, entry);
    for (const Tie& tie : ties_of(found)) {
      const auto customer = found.find(tie.to);
      if (is_customer(tie.from) || customer == found.end()) continue;
      evaluated();
      if (customer->second) continue;
      std::vector<Fact> facts;
      add(last(operations, entry, tie, begins), facts);
      const Tie deleted{.from = tie.to, .to = {}};
      add(last(operations, entry, deleted,
               [](const Operation& what, const Tie& customer) {
                 return what.function == kDeleteCustomer && what.key == customer.from;
               }),
          facts);
      const std::string wrong = fmt::format("{}, and there is no {}", to_string(tie), tie.to);
      facts.push_back(entry_fact(entry, fmt::format("found that {}", wrong)));
      conclude(CheckStatus::kViolation, wrong, by_time(std::move(facts)), entry.returned,
               {.actual = wrong,
                .expected = fmt::format("either {} is there, or the reference was refused", tie.to),
                .keys = keys_of(tie)});
      if (violated()) return;
    }
  }
}

// --- Addresses ---

namespace {

Tie tie_of(const Entry& claim) { return {claim.operation.key, claim.operation.argument}; }

// The earliest event at which another customer can get the address after `claim` has got it.
EventIndex held_until(const Entry& claim, const OperationsByKey& operations) {
  for (const Entry* entry : operations.of(claim.operation.key)) {
    if (!precedes(*entry, claim) && ends(entry->operation, tie_of(claim))) {
      return std::max(claim.invoked, entry->invoked);
    }
  }
  return EventIndex{UINT64_MAX};
}

// Pairs of claims to one address that cannot both have been granted; one pair at most begins with
// each claim.
std::vector<std::pair<const Entry*, const Entry*>> contradictions(
    const std::vector<const Entry*>& claims, const OperationsByKey& operations) {
  std::vector<EventIndex> held;
  held.reserve(claims.size());
  for (const Entry* claim : claims) held.push_back(held_until(*claim, operations));
  std::vector<std::pair<const Entry*, const Entry*>> pairs;
  for (size_t i = 0; i < claims.size(); ++i) {
    for (size_t j = i + 1; j < claims.size() && claims[j]->invoked < held[i]; ++j) {
      const Entry &one = *claims[i], &other = *claims[j];
      if (one.operation.key == other.operation.key) continue;
      if (held[i] <= other.returned || held[j] <= one.returned) continue;
      pairs.emplace_back(&one, &other);
      break;
    }
  }
  return pairs;
}

std::map<std::string_view, std::vector<const Entry*>> granted(const History& history) {
  std::map<std::string_view, std::vector<const Entry*>> claims;
  for (const Entry& entry : history.entries()) {
    const bool claims_it = entry.operation.function == kClaim && has_happened(entry);
    if (claims_it) claims[entry.operation.argument].push_back(&entry);
  }
  return claims;
}

}  // namespace

void UniqueChecker::judge(const History& history) {
  const OperationsByKey operations(history);
  for (const Entry& entry : history.entries()) {
    std::map<std::string_view, std::string_view> holders;
    for (const Tie& tie : ties_of(found_by(history, entry))) {
      if (!is_customer(tie.from)) continue;
      evaluated();
      const auto [holder, is_first] = holders.emplace(tie.to, tie.from);
      if (is_first) continue;
      const std::string wrong =
          fmt::format("{} and {} both have {}", holder->second, tie.from, tie.to);
      std::vector<Fact> facts;
      add(last(operations, entry, {holder->second, tie.to}, begins), facts);
      add(last(operations, entry, tie, begins), facts);
      facts.push_back(entry_fact(entry, fmt::format("found that {}", wrong)));
      conclude(CheckStatus::kViolation, wrong, by_time(std::move(facts)), entry.returned,
               {.actual = wrong,
                .expected = "one of them has it, and the other one was refused",
                .keys = {std::string(holder->second), std::string(tie.from), std::string(tie.to)}});
      if (violated()) return;
    }
  }
  for (const auto& [address, claims] : granted(history)) {
    evaluated(claims.size());
    for (const auto& [one, other] : contradictions(claims, operations)) {
      const std::string& first = one->operation.key;
      const std::string& second = other->operation.key;
      std::vector<Fact> facts = by_time({entry_fact(*one), entry_fact(*other)});
      const EventIndex at = facts.back().event;
      conclude(CheckStatus::kViolation,
               fmt::format("{} and {} were both given {}, and neither can have lost it before "
                           "the other got it",
                           first, second, address),
               std::move(facts), at,
               {.actual = fmt::format("{} and {} both have {}", first, second, address),
                .expected = "the later of them is refused",
                .keys = {first, second, std::string(address)}});
      if (violated()) return;
    }
  }
}

// --- What was deleted ---

namespace {

// Operations by what they do to a tie, in the order of their invocations.
struct Life {
  std::vector<const Entry*> begun;  // perhaps
  std::vector<const Entry*> ended;  // surely

  Life(const OperationsByKey& operations, const Tie& tie) {
    for (const std::string_view key : {tie.from, tie.to}) {
      for (const Entry* entry : operations.of(key)) {
        if (begins(entry->operation, tie)) begun.push_back(entry);
        if (ends(entry->operation, tie) && has_happened(*entry)) ended.push_back(entry);
      }
    }
    std::sort(ended.begin(), ended.end(),
              [](const Entry* a, const Entry* b) { return a->invoked < b->invoked; });
  }
  // The operation after which it cannot have been there when `seen` happened; nullptr if it can.
  const Entry* gone_since(const Entry& seen) const {
    const auto deletes = invoked_before(ended, seen.invoked);
    const auto end = std::find_if(deletes.rbegin(), deletes.rend(),
                                  [&](const Entry* entry) { return precedes(*entry, seen); });
    if (end == deletes.rend()) return nullptr;
    const auto inserts = invoked_before(begun, seen.returned);
    const bool is_back = std::any_of(inserts.rbegin(), inserts.rend(),
                                     [&](const Entry* entry) { return !precedes(*entry, **end); });
    return is_back ? nullptr : *end;
  }
};

// What stood in the way of a refused operation, if that was a tie.
std::optional<Tie> reason_of(const Entry& entry) {
  const std::optional<std::string>& by = entry.response.output;
  if (!refusal(entry.operation, entry.response)) return std::nullopt;
  if (entry.operation.function == kClaim) return Tie{*by, entry.operation.argument};
  if (entry.operation.function == kDeleteCustomer) return Tie{*by, entry.operation.key};
  return std::nullopt;
}

}  // namespace

void GoneChecker::judge(const History& history) {
  const OperationsByKey operations(history);
  std::map<Tie, Life> lives;
  for (const Entry& entry : history.entries()) {
    std::vector<Tie> ties = ties_of(found_by(history, entry));
    const std::optional<Tie> reason = reason_of(entry);
    if (reason) ties.push_back(*reason);
    for (const Tie& tie : ties) {
      const auto known = lives.find(tie);
      const Life& life = known != lives.end()
                             ? known->second
                             : lives.emplace(tie, Life(operations, tie)).first->second;
      evaluated();
      const Entry* end = life.gone_since(entry);
      if (end == nullptr) continue;
      const std::string what = to_string(tie);
      conclude(
          CheckStatus::kViolation,
          fmt::format("{} still, after {}", what, to_string(end->operation)),
          {entry_fact(*end), reason ? entry_fact(entry) : entry_fact(entry, "found that " + what)},
          entry.returned,
          {.actual = what,
           .expected = fmt::format("nothing of it, since {}", to_string(end->operation)),
           .keys = keys_of(tie)});
      if (violated()) return;
    }
  }
}

}  // namespace seedbed
