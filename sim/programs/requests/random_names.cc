#include "sim/programs/requests/random_names.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/programs/requests/masks.h"

namespace seedbed::examples {
namespace {

constexpr std::string_view kAnyName = " (any name)";
constexpr const char* kSeparators = ":./";

using NameSet = std::set<std::string>;

template <class Visit>
void each_record(Outcome& outcome, const Visit& visit) {
  for (auto& record : *outcome.mutable_record()) visit(record);
  for (auto& answer : *outcome.mutable_answer()) {
    for (auto& record : *answer.mutable_record()) visit(record);
  }
}

// The subjects, and the labels of the fields.
NameSet names_in(Outcome outcome) {
  NameSet names;
  each_record(outcome, [&](const Record& record) {
    names.insert(record.subject());
    for (const Field& field : record.field()) names.insert(label_of(record, field));
  });
  return names;
}

// `name` with "*" for one part, for each of its parts but the first.
std::vector<std::string> patterns_of(const std::string& name) {
  std::vector<std::string> patterns;
  for (size_t at = name.find_first_of(kSeparators); at != std::string::npos;) {
    const size_t end = name.find_first_of(kSeparators, at + 1);
    patterns.push_back(name.substr(0, at + 1) + '*' + name.substr(std::min(end, name.size())));
    at = end;
  }
  return patterns;
}

// Of the names that `others` lacks.
NameSet patterns_of_own(const NameSet& names, const NameSet& others) {
  NameSet patterns;
  for (const std::string& name : names) {
    if (others.contains(name)) continue;
    for (std::string& pattern : patterns_of(name)) patterns.insert(std::move(pattern));
  }
  return patterns;
}

void generalise(Outcome& outcome, const NameSet& others, const NameSet& labels) {
  const auto general = [&](const std::string& name, size_t kept) {
    for (const std::string& pattern : patterns_of(name)) {
      if (!others.contains(name) && pattern.compare(0, kept, name, 0, kept) == 0 &&
          labels.contains(pattern + std::string(kAnyName)))
        return pattern;
    }
    return name;
  };
  each_record(outcome, [&](Record& record) {
    record.set_subject(general(record.subject(), 0));
    const size_t prefix = record.subject().size() + 1;
    for (Field& field : *record.mutable_field())
      field.set_name(general(label_of(record, field), prefix).substr(prefix));
  });
}

}  // namespace

void learn_random_names(const Outcome& one, const Outcome& other, NameSet& labels) {
  const NameSet first = names_in(one);
  const NameSet second = names_in(other);
  const NameSet of_second = patterns_of_own(second, first);
  for (const std::string& pattern : patterns_of_own(first, second)) {
    if (of_second.contains(pattern)) labels.insert(pattern + std::string(kAnyName));
  }
}

std::pair<Outcome, Outcome> without_random_names(Outcome one, Outcome other,
                                                 const NameSet& labels) {
  const NameSet first = names_in(one);
  const NameSet second = names_in(other);
  if (first == second) return {std::move(one), std::move(other)};
  // A name that has "*" because of a digit shows such a place too.
  NameSet places = labels;
  for (const NameSet* names : {&first, &second}) {
    for (const std::string& name : *names) {
      if (name.find('*') != std::string::npos) places.insert(name + std::string(kAnyName));
    }
  }
  generalise(one, second, places);
  generalise(other, first, places);
  return {std::move(one), std::move(other)};
}

}  // namespace seedbed::examples
