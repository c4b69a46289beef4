#include "sim/check/workloads/orders.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/entry_fact.h"
#include "sim/check/workloads/shop_conditions.h"
#include "sim/check/workloads/shop_records.h"

namespace seedbed {
namespace {

using shop::Contradiction;

constexpr size_t kMostCauses = 3;

std::vector<const Entry*> in_order_of_ends(const History& history) {
  std::vector<const Entry*> ended;
  for (const Entry& entry : history.entries()) {
    if (entry.ok() && shop::concerns(entry.operation)) ended.push_back(&entry);
  }
  std::stable_sort(ended.begin(), ended.end(),
                   [](const Entry* a, const Entry* b) { return a->returned < b->returned; });
  return ended;
}

std::set<std::string, std::less<>> words_of(std::string_view text) {
  std::set<std::string, std::less<>> words;
  while (!text.empty()) {
    const size_t end = std::min(text.find_first_of(" ,:"), text.size());
    words.emplace(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

// The latest operations that may have changed the rows that `wrong` names.
std::vector<const Entry*> causes_of(const std::string& wrong, const Entry& seen,
                                    const History& history) {
  const auto named = words_of(wrong);
  std::vector<const Entry*> causes;
  const std::vector<Entry>& entries = history.entries();
  auto next = std::partition_point(entries.begin(), entries.end(), [&](const Entry& entry) {
    return entry.invoked < seen.returned;
  });
  while (next != entries.begin() && causes.size() < kMostCauses) {
    const Entry& entry = *--next;
    if (entry.outcome() == Outcome::kFail || shop::only_reads(entry.operation)) continue;
    const std::vector<std::string> touched = shop::touched_by(entry.operation);
    const bool is_one = std::any_of(touched.begin(), touched.end(),
                                    [&](const std::string& key) { return named.contains(key); });
    if (is_one) causes.push_back(&entry);
  }
  std::reverse(causes.begin(), causes.end());
  return causes;
}

std::optional<Contradiction> judged(const shop::Look& look, shop::Records& records,
                                    const History& history) {
  std::string wrong = shop::broken_condition(look);
  if (wrong.empty()) return records.add(look);
  std::vector<const Entry*> causes = causes_of(wrong, *look.entry, history);
  return Contradiction{std::move(wrong), std::move(causes)};
}

// The operations involved in the contradiction, including `seen`, which revealed it.
std::vector<Fact> facts_of(const Contradiction& wrong, const Entry& seen) {
  std::vector<Fact> facts;
  for (const Entry* other : wrong.others) facts.push_back(entry_fact(*other));
  facts.push_back(entry_fact(seen));
  std::stable_sort(facts.begin(), facts.end(),
                   [](const Fact& a, const Fact& b) { return a.event < b.event; });
  return facts;
}

}  // namespace

void OrdersChecker::judge(const History& history) {
  shop::Records records(history);
  for (const Entry* entry : in_order_of_ends(history)) {
    std::optional<Contradiction> wrong = records.add(*entry);
    if (const auto look = shop::look_of(*entry)) {
      evaluated();
      if (!wrong) wrong = judged(*look, records, history);
    }
    if (!wrong) continue;
    // No Contrast::keys: an error in one row spreads to the whole shop.
    conclude(CheckStatus::kViolation, wrong->text, facts_of(*wrong, *entry), entry->returned,
             {.actual = wrong->text,
              .expected = "what follows from the orders, payments and deliveries before"});
    if (violated()) return;
  }
}

void AsAskedChecker::judge(const History& history) {
  const shop::Requests requests(history);
  for (const Entry* entry : in_order_of_ends(history)) {
    const auto look = shop::look_of(*entry);
    if (!look) continue;
    evaluated();
    const auto wrong = requests.not_asked_for(*look);
    if (!wrong) continue;
    conclude(CheckStatus::kViolation, wrong->text, facts_of(*wrong, *entry), entry->returned,
             {.actual = wrong->text, .expected = "what the customer had asked for"});
    if (violated()) return;
  }
}

}  // namespace seedbed
