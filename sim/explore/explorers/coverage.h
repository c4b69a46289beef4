// Coverage: what the runs of a hunt have reached, and where to continue from.
//
// A feature is one of:
// - a step of a server (sim/run/branch/step.h), or two steps in a row on one server;
// - two rare steps in a row in the whole cluster;
// - a probe or a fault, with the magnitude of its count in a run;
// - a near miss, and whether its distance was 0.
//
// The gain of a run is how much it raises the sum of log(1 + hits) over all features. A new feature
// pays most, a rare one much, and a heartbeat nothing. Unlike a count of new features, the gain
// still ranks runs after the first seconds of a hunt.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "sim/core/asides.h"
#include "sim/core/flat_table.h"
#include "sim/explore/explorers/dice.h"
#include "sim/explore/explorers/explorer.h"

namespace seedbed {

// A step in a run that can be repeated.
struct Moment {
  std::shared_ptr<const Trial> trial;
  Time time{};
};

// What a run has added to the coverage.
struct Harvest {
  double gain = 0;
  std::vector<uint64_t> rare_features;  // as in TrialResult
};

class Coverage final : public StepWatcher, public Asides {
 public:
  // `protocol` must outlive this object.
  explicit Coverage(const ProtocolSpec& protocol) : protocol_(protocol) {}

  void on_step(const TraceEvent& event, const NodeStep& step) override;
  void on_near_miss(NodeId node, uint64_t name_hash, uint64_t distance) override;

  // Counts what was seen since the last call as one run. If `trial` is null, the run offers no
  // moments to continue from.
  Harvest end_run(const std::shared_ptr<const Trial>& trial, const RunResult& result);

  // The moment at which a run came closest in one of the near misses. Null if there is none.
  const Moment* choose_closest_moment(TrialDice& dice) const;

  struct KnownStep {
    uint64_t id = 0;
    uint64_t action = 0;
    double share = 0;    // of all steps that were seen
    bool leads = false;  // the server becomes the leader with it, if the protocol says who leads
  };
  std::vector<KnownStep> steps() const;

 private:
  struct Feature {
    uint64_t key = 0;
    uint64_t action = 0;  // of a single step; otherwise 0
    bool leads = false;
    uint64_t hits = 0;  // in the runs that have ended
    uint32_t runs = 0;
    uint32_t hits_in_run = 0;
  };
  struct NearMiss {
    uint64_t distance = UINT64_MAX;
    Moment moment;  // its trial is null until the run ends
  };

  Feature& hit(uint64_t key);
  uint32_t add_feature(uint64_t key);
  void hit_counts(const Tally& tally);

  const ProtocolSpec& protocol_;
  std::vector<Feature> features_;
  FlatTable<uint32_t> index_;                    // into features_, by key
  std::vector<uint32_t> touched_;                // the features of the current run
  std::vector<uint32_t> steps_;                  // the features that are single steps
  std::map<uint64_t, NearMiss> closest_;         // by name
  std::map<uint64_t, NearMiss> closest_in_run_;  // by name
  uint64_t step_hits_ = 0;
  // Of the current run: the last step, and the last rare one.
  Time now_{};
  uint64_t rare_action_ = 0;
  NodeId rare_node_{};
};

}  // namespace seedbed
