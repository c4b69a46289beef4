// Masks: the parts of outcomes that are not compared. A part has a label, which is the subject of a
// record or "SUBJECT.FIELD".
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

struct Masks {
  bool hides(const std::string& label) const;
  // Of a hidden field, it still counts whether it is null, unless that differs anyway too.
  bool hides_null(const std::string& label) const;
  // Both outcomes are of the same requests in the same order. Hides the fields in which they
  // differ, unless their subject has another number of records. Returns true if any is new.
  bool learn(const Outcome& one, const Outcome& other);

  std::set<std::string> labels = {};
  std::vector<std::string> patterns = {};  // the user's, in which * stands for any text
};

bool matches_pattern(std::string_view text, std::string_view pattern);
std::string label_of(const Record& record, const Field& field);

}  // namespace seedbed::examples
