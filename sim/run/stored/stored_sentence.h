// Releases up to 0.4.0 stored a finding, and a program's breakdown, only as a sentence. This is the
// one place that reads such a sentence. The words of those releases no longer change.
#pragma once

#include <string>
#include <string_view>

#include "sim/check/checker.h"

namespace seedbed {

struct StoredSentence {
  Diagnosis diagnosis;
  std::string without_output;  // the sentence, up to where it quotes the program
};

// `sentence` is the message of a finding of `check`. For the text of a breakdown in a trace, give
// the check ProgramRuns.
StoredSentence read_stored_sentence(std::string_view check, std::string_view sentence);

// "status 1" or "signal 11" from the `phrase` of a breakdown, or else empty. The traces of releases
// up to 0.7.0 have no field for it.
std::string process_end_in(std::string_view phrase);

// The traces of those releases do not say which refused calls were routine for the program. This is
// their rule, which keeps their verdicts. It applies to no new run.
bool was_taken_as_routine(std::string_view call, std::string_view command, std::string_view output);

}  // namespace seedbed
