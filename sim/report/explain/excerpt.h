// Excerpt: the few events of a failing run that show its cause. An event is chosen if it is
//   1. a fact of the failure, or one of its nearest causes;
//   2. at the point of no return and in the causal past of the failure, or follows from there;
//   3. a decisive fault, or what a crashed node did last before it and first after its restart;
//   4. among the last steps of the server that made the mistake;
//   5. about a transaction, value or key that the failure names;
//   6. a probe that the run hardly ever reaches.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/explore/explain/explanation.h"
#include "sim/report/explain/story.h"

namespace seedbed {

using StoryEvents = std::vector<const StoredEvent*>;

struct Excerpt {
  StoryEvents events;                    // in order
  StoryEvents turning;                   // those of the point of no return, in order
  StoryEvents facts;                     // of the deciding check
  const StoredEvent* mistake = nullptr;  // where a server decided it; null if that is not known
  std::vector<std::string> topics;  // the names in the words of the failure that events mention
  std::set<EventIndex> causal_past;
};

// The result points into `story`, which is that of `run`.
Excerpt choose_excerpt(const Narration& story, const FailingRun& run,
                       const FailureAnalysis& explanation);

}  // namespace seedbed
