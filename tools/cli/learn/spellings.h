// Spellings: which texts mean the same answer. The kind of an answer decides that.
//
//   NUMBER   12909, 12,909 bytes, 12 909, 12.909 kB
//   NAME     c8, 8, Client 8, "C8"
//   RESULT   nothing, found nothing, null; B, returned "B"
//   a list   3 1 2, [3, 1, 2], op3 -> op1 -> op2
//
// An answer is called wrong only if it was understood. Otherwise the message says how to write it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/learn/learn.pb.h"
#include "tools/cli/common/json.h"

namespace seedbed::learn {

struct RightAnswers {
  std::vector<Json> values;   // several if rows tie; none if the run has no answer
  std::vector<Json> choices;  // the same field of all rows, if the answer is from a table
};

// A sentence that says why `given` does not count. Empty if it means one of the right values.
std::string objection_to(const std::string& given, const Answer& answer, const RightAnswers& right);

// The numbers of a list of operations, or nothing if `given` is no such list.
std::optional<std::vector<size_t>> numbers_in_list(std::string_view given);

// Whether Answer.unit may be `name`.
bool is_unit(const std::string& name);

// Replaces what word processors and input methods make of ASCII, such as curly quotes.
std::string without_typography(std::string_view text);

}  // namespace seedbed::learn
