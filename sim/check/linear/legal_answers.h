// The answers that an operation could have had in place of the one that breaks linearizability.
//
//   legal_answers(key, suspect, {}).texts   // {"returned \"5\"", "found nothing"}
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/check/linear/key.h"

namespace seedbed {

struct LegalAnswerLimits {
  size_t tried = 0;  // places in one order, and values of other operations
  size_t shown = 0;
};

struct LegalAnswers {
  // Each is legal together with everything else up to the suspect's return.
  std::vector<std::string> texts;
  bool has_more = false;     // more were found, or were not tried
  bool is_complete = false;  // no other value that was written is legal
};

// `suspect` is a position in the entries of `key`, and `last` ends the prefix that fails.
LegalAnswers legal_answers(LinearKey& key, size_t suspect, EventIndex last,
                           const LegalAnswerLimits& limits);

}  // namespace seedbed
