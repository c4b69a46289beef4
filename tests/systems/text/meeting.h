// A few authors edit one text and exchange single changes and whole states, in any
// order and with duplicates. Each replica is continually compared with the definition.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/parts/text/text.h"
#include "tests/random.h"
#include "tests/systems/text/definition/definition.h"

namespace seedbed::text {

class Meeting {
 public:
  Meeting(uint64_t seed, Rules rules) : random_(seed), people_(2 + random_.below(3)) {
    for (Person& person : people_) person.text = Text(rules);
  }

  // Runs until all edits are made and delivered. Returns the first mismatch, or "".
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
