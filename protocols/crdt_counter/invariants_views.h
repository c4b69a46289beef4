// What replicas hold of each counter, for CoherenceChecker: the version is how much each replica
// has counted and given away, in all.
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

// Of a StateReport, as Coherence::changed_views.
size_t changed_views_of(const Reports& reports, const TraceEvent& event, uint64_t* mark,
                        ReplicaViews* to);
// Of a gossip that has arrived. Where several counters are changed as one, a replica does not take
// in what builds on an earlier life of its own: there nobody may ask.
void merged_of(const TraceEvent& event, ReplicaViews* to);

// Of a disk: what a replica had seen when it saved the latest of its own updates. Leaves out what
// it has told of the same replica before.
class SavedViews {
 public:
  explicit SavedViews(Saved saved) : saved_(std::move(saved)) {}
  void operator()(const TraceEvent& event, ReplicaViews* to);

 private:
  // The numbers of the states.
  struct Told {
    uint64_t counters = 0;
    uint64_t learned = 0;
  };
  Saved saved_;
  std::map<NodeId, Told> told_;
};

}  // namespace seedbed::crdt_counter
