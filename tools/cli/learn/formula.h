// Formulas: numbers that are computed from the tables in a command's JSON.
//
//   sum(nodes, written - at_end)               over the rows of a table; also max and min
//   phases[copy].rows_moved / length_us        the first row that has these texts; a field of `row`
//   floor(1000 * budget / peak)                a variable; also ceil
//   reads > writes + 1                         1 or 0; also < and ==
//   counterexample.minimal                     a field of an object; true is 1
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "tools/cli/common/json.h"

namespace seedbed::learn {

using Variables = std::map<std::string, int64_t>;

struct FormulaInputs {
  const Json& tables;
  const Json& row;
  const Variables& variables;
};

// Returns NaN if this run gives the formula no value: a row is missing, a field is null, or a
// divisor is 0. Throws ConfigError if the formula is malformed, or has an unknown name.
double evaluate_formula(std::string_view formula, const FormulaInputs& inputs);

}  // namespace seedbed::learn
