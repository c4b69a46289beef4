// MissingDots: counts the updates that replicas lack, by their version vectors.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "protocols/crdt/checks/shown_states.h"
#include "protocols/parts/final_reads/invariants_updates.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {

class MissingDots final : public final_reads::MissingUpdates {
 public:
  MissingDots(SharedViews* views, const std::vector<NodeId>& replicas, Duration gossip_interval)
      : MissingUpdates(*views, replicas, gossip_interval), shown_(views->get<ShownStates>()) {}

  bool needs(Topic topic) const override { return is_about<wire::Shown>(topic); }

 private:
  bool follow_report(const TraceEvent& probe) override {
    shown_->follow(probe);
    return shown_->latest() != nullptr;
  }

  uint64_t count_missing(const std::vector<NodeId>& replicas) const override {
    clocks::VersionVector all;
    for (const NodeId replica : replicas) all.merge(shown_->of(replica).seen);
    uint64_t missing = 0;
    for (const NodeId replica : replicas) {
      missing += all.updates() - shown_->of(replica).seen.updates();
    }
    return missing;
  }

  std::shared_ptr<ShownStates> shown_;
};

}  // namespace seedbed::crdt
