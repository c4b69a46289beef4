#include "sim/programs/requests/masks.h"

#include <fnmatch.h>

#include <algorithm>
#include <map>

#include "sim/programs/requests/random_names.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

constexpr const char* kAlsoNull = " (also if null)";

// How much more often one outcome has something than another.
struct SubjectBalance {
  int records = 0;
  std::map<std::pair<std::string, std::string>, int> values;  // by label and value
};
using SubjectBalances = std::map<std::string, SubjectBalance>;

void add_to_balances(const google::protobuf::RepeatedPtrField<Record>& records, int sign,
                     SubjectBalances& balances) {
  for (const Record& record : records) {
    const int count = record.is_gone() ? -sign : sign;
    SubjectBalance& balance = balances[record.subject()];
    balance.records += count;
    for (const Field& field : record.field())
      balance.values[{label_of(record, field), field.value()}] += count;
  }
}

}  // namespace

bool Masks::hides(const std::string& label) const {
  return labels.contains(label) || hides_null(label);
}

bool Masks::hides_null(const std::string& label) const {
  return labels.contains(label + kAlsoNull) || std::ranges::any_of(patterns, [&](const auto& one) {
           return matches_pattern(label, one);
         });
}

bool Masks::learn(const Outcome& one, const Outcome& other) {
  const auto fares_alike = [](const Answer& first, const Answer& second) {
    return first.status() == second.status();
  };
  if (!std::ranges::equal(one.answer(), other.answer(), fares_alike)) return false;
  const size_t known = labels.size();
  learn_random_names(one, other, labels);
  const auto [first, second] = without_random_names(one, other, labels);
  SubjectBalances balances;
  for (const auto& [outcome, sign] : {std::pair(&first, 1), std::pair(&second, -1)}) {
    add_to_balances(outcome->record(), sign, balances);
    for (const Answer& answer : outcome->answer()) add_to_balances(answer.record(), sign, balances);
  }
  for (const auto& [subject, balance] : balances) {
    // A read that was refused only once has none of its fields, which says nothing about them.
    const std::string refusal = subject + ".refusal";
    const bool has_other_refusal = std::ranges::any_of(balance.values, [&](const auto& entry) {
      return entry.second != 0 && entry.first.first == refusal;
    });
    if (balance.records != 0 || has_other_refusal) continue;
    for (const auto& [value, count] : balance.values) {
      if (count != 0) labels.insert(value.first + (value.second == "null" ? kAlsoNull : ""));
    }
  }
  return labels.size() > known;
}

bool matches_pattern(std::string_view text, std::string_view pattern) {
  std::string escaped;  // only * is a wildcard
  for (const char c : pattern) escaped.append(c == '*' ? "" : "\\").push_back(c);
  return fnmatch(escaped.c_str(), std::string(text).c_str(), 0) == 0;
}

std::string label_of(const Record& record, const Field& field) {
  return record.subject() + "." + field.name();
}

}  // namespace seedbed::examples
