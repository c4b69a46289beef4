// MissingCounts: counts the entries of counters in which replicas lag behind others.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "protocols/crdt_counter/invariants.h"
#include "protocols/parts/final_reads/invariants_updates.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/coherence.h"

namespace seedbed::crdt_counter {

class MissingCounts final : public final_reads::MissingUpdates {
 public:
  MissingCounts(SharedViews* views, const std::vector<NodeId>& replicas, Duration gossip_interval)
      : MissingUpdates(*views, replicas, gossip_interval), reports_(views->get<ReportedStates>()) {}

  bool needs(Topic topic) const override { return is_about<StateReport>(topic); }

 private:
  bool follow_report(const TraceEvent& probe) override {
    const ReportedStates::State& state = reports_->in(probe);
    if (state != nullptr) states_[probe.node] = state;
    return state != nullptr;
  }

  uint64_t count_missing(const std::vector<NodeId>& replicas) const override {
    const auto differ = [&](NodeId one, NodeId other) {
      return !std::ranges::equal(states_.at(one)->whole(), states_.at(other)->whole(),
                                 [](const auto& a, const auto& b) {
                                   return a->key == b->key && a->version == b->version;
                                 });
    };
    if (std::ranges::adjacent_find(replicas, differ) == replicas.end()) return 0;
    std::map<std::string_view, StateVersion> latest;  // by key
    for (const NodeId replica : replicas) {
      for (const auto& tally : states_.at(replica)->whole()) {
        StateVersion& version = latest[tally->key];
        if (!contains(version, tally->version)) version = join(version, tally->version);
      }
    }
    uint64_t missing = 0;
    for (const auto& [key, version] : latest) {
      for (const NodeId replica : replicas) {
        const StateVersion& own = states_.at(replica)->version(key);
        missing += std::ranges::count_if(version, [&](const VersionPart& part) {
          return count_of(own, part.source) < part.count;
        });
      }
    }
    return missing;
  }

  Reports reports_;
  std::map<NodeId, ReportedStates::State> states_;  // the last report of each replica
};

}  // namespace seedbed::crdt_counter
