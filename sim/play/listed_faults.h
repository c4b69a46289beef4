// The faults that the page lists: those that last, and lost or delayed messages. The page names one
// by its position in the list.
#pragma once

#include <string>
#include <vector>

#include "sim/play/played_run.h"
#include "sim/play/preview.h"

namespace seedbed::play {

struct ListedFault {
  // Exactly one of these is set. They point into the run's wanted and recorded scripts.
  const run::PlannedFault* planned = nullptr;
  const run::ChosenFault* chosen = nullptr;
  std::string name;
  std::string text;
  std::vector<std::string> nodes;
  std::vector<std::string> others;
  Time begin = kNever;  // kNever: it does not fire
  Time end = kNever;

  bool is_in_effect(Time time) const { return begin <= time && time < end; }
};

std::vector<ListedFault> listed_faults(const PlayedRun& run);
// The faults after `edit`, at the positions that they will have. Those of messages end before the
// action, and the times beyond `preview` are estimates.
std::vector<ListedFault> previewed_faults(const PlayedRun& run, const Edit& edit,
                                          const Preview& preview);

}  // namespace seedbed::play
