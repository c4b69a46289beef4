// Notes: explain why a system that does not answer has not failed a check.
#pragma once

#include <string>
#include <vector>

#include "sim/play/listed_faults.h"

namespace seedbed::play {

struct Note {
  Time begin{};
  Time end{};  // excluded; kNever if its cause lasts
  std::string text;
};

// `faults` are those of `run`.
std::vector<Note> notes_on(const PlayedRun& run, const std::vector<ListedFault>& faults);

}  // namespace seedbed::play
