// Experiment: the trials of one or two tested requests after the same earlier requests.
//
//   Experiment pair(state, trial);   // with `before`, `tested`, `read` and `wait_ms`
//   if (pair.overlap()) ...          // the state has reported a finding
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/programs/requests/search/trial_judge.h"

namespace seedbed::examples {

// All functions block.
class Experiment {
 public:
  // `state` must outlive this object.
  Experiment(SearchState& state, Trial base)
      : state_(state), judge_(state, std::move(base)), base_(judge_.base()) {}
  Experiment(const Experiment&) = delete;

  // The tested requests one after another.
  const TrialResult& serial(const Order& order) { return judge_.serial(order); }
  // Masks what changes if the requests come a little later, and generate other ids.
  void learn_masks(const Order& order) { judge_.learn_masks(order); }

  // These try all points of the first tested request. They end at a mismatch and return true. It is
  // reported, unless it repeats an earlier finding. See also SearchState::looks_past_rows.
  bool overlap();
  bool cut();
  bool cut_work();  // the points are those of its background work
  bool crowd();
  bool repeat();  // it must promise one effect
  bool read_other_replicas();
  bool compare_with_single_workers();

  // The same requests, followed by days that have a scheduled job with an effect. Nothing if a day
  // has none.
  std::optional<Trial> with_scheduled_jobs();

  // The control: true if the comparison objects when the first tested request is acknowledged, and
  // has no effect.
  bool notices_dropped_effect();

 private:
  bool holds_until_polled(Trial trial, const std::vector<uint32_t>& points);
  bool overlap_work();
  uint32_t wait_for_resumed_work() const;
  std::vector<uint32_t> begin_stalls();
  bool fails_at_any(Trial trial, const std::vector<uint32_t>& points);
  bool kill_leaves_all_or_nothing(Trial trial);

  SearchState& state_;
  TrialJudge judge_;
  const Trial& base_;
};

}  // namespace seedbed::examples
