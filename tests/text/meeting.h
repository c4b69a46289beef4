// A few people who write one text and hear of each other in any order, more than once, by single
// changes and by whole states. What each of them has is compared with the definition all the time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/parts/text/definition.h"
#include "protocols/parts/text/text.h"
#include "tests/random.h"

namespace seedbed::text {

class Meeting {
 public:
  Meeting(uint64_t seed, Rules rules) : random_(seed), people_(2 + random_.below(3)) {
    for (Person& person : people_) person.text = Text(rules);
  }

  // Until all is written and heard. Returns the first thing that is wrong; "" if nothing.
  std::string run();

 private:
  struct Person {
    Text text;
    View heard;
    size_t cursor = 0;
    uint64_t updates = 0;
  };
  // A change, and the edits of the definition that it stands for.
  struct Told {
    Change change;
    View edits;
  };

  void step(Person& person);
  void type(Person& person);
  void erase(Person& person);
  void merge(Person& person, const Person& other);
  void hear(Person& person, const Told& told);
  std::string mistake(const Person& person) const;
  clocks::Dot next_update(Person& person);
  int number(const Person& person) const { return static_cast<int>(&person - people_.data()) + 1; }

  Random random_;
  Definition definition_;
  std::vector<Person> people_;
  std::vector<Told> told_;
};

}  // namespace seedbed::text
