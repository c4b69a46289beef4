#include "tests/systems/text/meeting.h"

#include <algorithm>

#include "tests/systems/text/all_histories.h"

namespace seedbed::text {

std::string Meeting::run() {
  const int most = 60;
  while (definition_.size() < most) {
    Person& person = people_[random_.below(people_.size())];
    step(person);
    if (std::string wrong = mistake(person); !wrong.empty()) return wrong;
  }
  for (Person& person : people_) {
    std::vector<Told> rest = told_;
    while (!rest.empty()) {
      std::swap(rest[random_.below(rest.size())], rest.back());
      hear(person, rest.back());
      rest.pop_back();
    }
    if (std::string wrong = mistake(person); !wrong.empty()) return wrong;
    if (person.text != people_[0].text) return "equal texts have other bytes";
    if (person.text.waiting() != 0) return "something waits for ever";
  }
  return "";
}

void Meeting::step(Person& person) {
  const uint64_t what = random_.below(10);
  if (what < 4) {
    type(person);
  } else if (what < 6) {
    erase(person);
  } else if (what < 9) {
    if (!told_.empty()) hear(person, told_[random_.below(told_.size())]);
  } else {
    merge(person, people_[random_.below(people_.size())]);
  }
}

clocks::Dot Meeting::next_update(Person& person) {
  // Leaves gaps in the numbers, as updates of other objects would.
  person.updates += 1 + random_.below(2);
  return {clocks::replica_of(NodeId{static_cast<uint32_t>(number(person))}, 1), person.updates};
}

// People go on where they were, forwards or backwards, or begin somewhere else.
void Meeting::type(Person& person) {
  if (random_.chance(300)) person.cursor = random_.below(person.text.size() + 1);
  const size_t at = std::min(person.cursor, person.text.size());
  Told told;
  std::vector<int> edits;
  const size_t count = 1 + random_.below(3);
  for (size_t i = 0; i < count; ++i) {
    edits.push_back(definition_.insert(number(person), person.heard, at + i));
    person.heard.set(edits.back());
    told.edits.set(edits.back());
  }
  told.change = person.text.insert(next_update(person), at, letters(edits));
  told_.push_back(told);
  if (random_.chance(700)) person.cursor = at + count;
}

void Meeting::erase(Person& person) {
  if (person.text.size() == 0) return;
  const size_t at = random_.below(person.text.size());
  const size_t count = std::min<size_t>(1 + random_.below(3), person.text.size() - at);
  Told told;
  for (size_t i = 0; i < count; ++i) {
    const int edit = definition_.erase(number(person), person.heard, at);
    person.heard.set(edit);
    told.edits.set(edit);
  }
  told.change = person.text.erase(next_update(person), at, count);
  told_.push_back(told);
}

void Meeting::hear(Person& person, const Told& told) {
  person.text.apply(told.change);
  person.heard |= told.edits;
}

void Meeting::merge(Person& person, const Person& other) {
  if (random_.chance(500)) {
    person.text.merge(other.text);
  } else if (const auto read = Text::from(other.text.state())) {
    person.text.merge(*read);
  }
  person.heard |= other.heard;
}

std::string Meeting::mistake(const Person& person) const {
  const std::string expected = letters(definition_.text(person.heard));
  const std::string content = person.text.content();
  return content == expected ? "" : content + " instead of " + expected;
}

}  // namespace seedbed::text
