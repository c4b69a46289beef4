#include "sim/check/linear/due_answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "sim/check/linear/legal_answers.h"
#include "sim/core/join.h"

namespace seedbed {
namespace {

constexpr size_t kMaxCitedWrites = 5;
constexpr size_t kMaxNamedItems = 4;
constexpr LegalAnswerLimits kLimitsOfDueValues{.tried = 12, .shown = 4};

bool may_affect(const Entry& write, const Entry& read) {
  return write.outcome() != Outcome::kFail && write.invoked < read.returned &&
         write.operation.key == read.operation.key;
}

// The read before the suspect, and the latest writes that this read need not have seen.
std::vector<size_t> steps_to_sum(const LinearKey& key, const Entry& read) {
  const std::vector<const Entry*>& entries = key.entries();
  std::optional<size_t> earlier;
  for (size_t i = 0; i < entries.size(); ++i) {
    if (entries[i]->operation.function == kRead && entries[i]->ok() && precedes(*entries[i], read))
      earlier = i;
  }
  std::vector<size_t> cited;
  for (size_t i = entries.size(); i-- > 0 && cited.size() < kMaxCitedWrites;) {
    const bool was_seen = earlier && precedes(*entries[i], *entries[*earlier]);
    if (entries[i]->operation.function != kRead && may_affect(*entries[i], read) && !was_seen)
      cited.push_back(i);
  }
  if (earlier) cited.push_back(*earlier);
  return cited;
}

std::optional<DueAnswer> due_sum(const LinearKey& key, const Entry& read) {
  const std::optional<CounterSum> sum =
      counter_sum(key.entries(), read, wide_number(key.initial()).value_or(0));
  if (!sum || (sum->found >= sum->least() && sum->found <= sum->most())) return std::nullopt;
  const bool is_high = sum->found > sum->most();
  const WideNumber difference = is_high ? sum->found - sum->most() : sum->least() - sum->found;
  const bool is_exact = sum->least() == sum->most();
  DueAnswer due{.cited = steps_to_sum(key, read)};
  due.objection = fmt::format("the writes add up to {}{}",
                              is_exact  ? ""
                              : is_high ? "at most "
                                        : "at least ",
                              is_high ? sum->most() : sum->least());
  due.expected = is_exact ? fmt::format("{}", sum->least())
                          : fmt::format("{} to {}, since {} write{} in flight or had no answer",
                                        sum->least(), sum->most(), sum->open.size(),
                                        sum->open.size() == 1 ? " was" : "s were");
  due.expected += fmt::format("; the answer is {}{} too {}", is_exact ? "" : "at least ",
                              difference, is_high ? "high" : "low");
  return due;
}

// "\"a\", \"b\" and 3 more".
std::string named_items(const std::vector<std::string_view>& items) {
  std::vector<std::string> names;
  for (const std::string_view item : items) names.push_back(in_quotes(item));
  return join_first(names, kMaxNamedItems);
}

// Of a read of a whole set or list that began empty.
std::optional<DueAnswer> due_items(const LinearKey& key, const Entry& read) {
  if (key.history() == nullptr || !key.initial().empty()) return std::nullopt;
  std::map<std::string_view, size_t> found;
  for (const ValueId element : key.history()->elements(read)) ++found[key.history()->text(element)];
  std::map<std::string_view, size_t> added;
  std::set<std::string_view> removed;
  for (const Entry* entry : key.entries()) {
    const Operation& operation = entry->operation;
    if (!may_affect(*entry, read)) continue;
    if (operation.function == kRemove) removed.insert(operation.argument);
    if (operation.function == kAdd) added[operation.argument] = 1;
    if (operation.function == kAppend) ++added[operation.argument];
  }
  DueAnswer due;
  std::vector<std::string_view> missing;
  std::vector<std::string_view> doubled;
  std::vector<std::string_view> invented;
  for (const auto& [item, count] : found) {
    if (count > added[item]) (added[item] == 0 ? invented : doubled).push_back(item);
  }
  for (size_t i = 0; i < key.entries().size(); ++i) {
    const Entry& add = *key.entries()[i];
    const std::string_view item = add.operation.argument;
    if (add.operation.function != kAdd && add.operation.function != kAppend) continue;
    const bool is_missing =
        add.ok() && precedes(add, read) && !found.contains(item) && !removed.contains(item);
    if (is_missing) missing.push_back(item);
    const bool is_cited = is_missing || std::ranges::binary_search(doubled, item);
    if (is_cited && due.cited.size() < kMaxCitedWrites) due.cited.push_back(i);
  }
  std::vector<std::string> objections;
  std::vector<std::string> corrections;
  const auto note = [&](const auto& items, const char* objection, const char* correction) {
    if (items.empty()) return;
    objections.push_back(fmt::format(fmt::runtime(objection), named_items(items)));
    corrections.push_back(fmt::format(fmt::runtime(correction), named_items(items)));
  };
  note(missing, "it lacks {}, which had been added before", "with {}");
  note(doubled, "it has {} more often than that was added", "with no extra copy of {}");
  note(invented, "nobody had added {}", "without {}");
  if (objections.empty()) return std::nullopt;
  due.objection = join_with(objections, ", and ");
  due.expected = "an answer " + join_with(corrections, ", and ");
  return due;
}

// True if the writes before the suspect's return have taken effect, and in a known order.
bool has_one_order_of_writes(const LinearKey& key, const Entry& suspect) {
  const Entry* previous = nullptr;
  for (size_t i = 0; i < key.entries().size(); ++i) {
    const Entry& write = *key.entries()[i];
    if (&write == &suspect || !may_affect(write, suspect) ||
        key.model().kind(key.question(i)) == OperationKind::kPure)
      continue;
    if (!precedes(write, suspect) || (previous != nullptr && !precedes(*previous, write)))
      return false;
    previous = &write;
  }
  return true;
}

DueAnswer due_value(LinearKey& key, size_t suspect) {
  const Entry& entry = *key.entries()[suspect];
  LegalAnswers legal = legal_answers(key, suspect, entry.returned, kLimitsOfDueValues);
  if (legal.texts.empty()) return {};
  for (std::string& text : legal.texts) {
    if (text == "succeeded") text = "success";
    if (text == "found another value") text = "a mismatch";
    for (const std::string_view verb : {"returned ", "found "}) {
      if (text.starts_with(verb)) text.erase(0, verb.size());
    }
  }
  const bool is_complete = has_one_order_of_writes(key, entry) || legal.is_complete;
  return {fmt::format("{}{}", is_complete ? "" : "for example ", join_with(legal.texts, " or "))};
}

}  // namespace

WideNumber amount_added(const Entry& write) {
  const WideNumber amount = write.operation.amount;
  return write.operation.function == kDecrement ? -amount : amount;
}

WideNumber CounterSum::least() const {
  WideNumber sum = certain;
  for (const Entry* write : open) sum += std::min<WideNumber>(amount_added(*write), 0);
  return sum;
}

WideNumber CounterSum::most() const {
  WideNumber sum = certain;
  for (const Entry* write : open) sum += std::max<WideNumber>(amount_added(*write), 0);
  return sum;
}

std::optional<CounterSum> counter_sum(std::span<const Entry* const> entries, const Entry& read,
                                      WideNumber initial) {
  if (read.operation.function != kRead || !read.ok()) return std::nullopt;
  const std::optional<WideNumber> found =
      read.response.output ? wide_number(*read.response.output) : WideNumber{read.response.number};
  if (!found) return std::nullopt;
  CounterSum sum{.found = *found, .certain = initial};
  for (const Entry* write : entries) {
    if (write->operation.function == kRead || !may_affect(*write, read)) continue;
    (precedes(*write, read) ? sum.sure : sum.open).push_back(write);
  }
  for (const Entry* write : sum.sure) sum.certain += amount_added(*write);
  return sum;
}

DueAnswer due_answer(LinearKey& key, size_t suspect) {
  const Entry& entry = *key.entries()[suspect];
  const Model* const model = &key.model();
  std::optional<DueAnswer> due;
  if (model == &counter_model()) due = due_sum(key, entry);
  if ((model == &set_model() || model == &list_model()) && entry.operation.function == kRead)
    due = due_items(key, entry);
  return due ? *due : due_value(key, suspect);
}

}  // namespace seedbed
