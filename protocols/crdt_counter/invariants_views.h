// Each replica's view of each counter, for CoherenceChecker. A version consists
// of the totals that each replica has counted and transferred.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "protocols/crdt_counter/invariants.h"
#include "sim/check/replicas/coherence.h"

namespace seedbed::crdt_counter {

// What a source counts: "added by n1".
std::string source_in_words(uint64_t source);

// Extracts the changed views from a StateReport, for Coherence::changed_views.
size_t changed_views_of(const Reports& reports, const TraceEvent& event, uint64_t* mark,
                        ReplicaViews* to);
// Extracts the views from received gossip. Do not use it when several counters change atomically: a
// replica then skips gossip that depends on one of its own earlier incarnations.
void merged_of(const TraceEvent& event, ReplicaViews* to);

// Extracts views from a disk: what a replica had seen when it saved its latest
// own update. Omits the views already reported for that replica.
class SavedViews {
 public:
  explicit SavedViews(Saved saved) : saved_(std::move(saved)) {}
  void operator()(const TraceEvent& event, ReplicaViews* to);

 private:
  // Tallies::number of the states last reported.
  struct Told {
    uint64_t counters = 0;
    uint64_t learned = 0;
  };
  Saved saved_;
  std::map<NodeId, Told> told_;
};

}  // namespace seedbed::crdt_counter
