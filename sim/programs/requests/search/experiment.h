// Experiment: the trials of one or two tested requests after the same earlier requests.
//
//   Experiment pair(state, trial);   // with `before`, `tested`, `read` and `wait_ms`
//   if (pair.overlap()) ...          // the state has reported a finding
//
// Serial trials are run only when an outcome fits none of those so far. A mismatch counts only
// after further serial trials have shown what differs anyway, and after background work has had its
// time.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/programs/requests/search/request_work.h"
#include "sim/programs/requests/search/search_state.h"

namespace seedbed::examples {

// All functions block.
class Experiment {
 public:
  using Order = std::vector<uint32_t>;  // positions in Trial::tested

  // `state` must outlive this object.
  Experiment(SearchState& state, Trial base);

  // The tested requests one after another.
  const TrialResult& serial(const Order& order) { return run(serial_trial(order)); }
  // Masks what changes if the requests come a little later, and generate other ids.
  void learn_masks(const Order& order);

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
  struct Baseline {
    Order order;
    Trial::Way way = Trial::IN_ORDER;
  };
  struct Judged {
    Trial trial;  // with its allowed outcomes
    std::vector<Difference> differences;
    Baseline nearest;
  };

  Trial serial_trial(const Order& order) const;
  const TrialResult& run(const Trial& trial) { return state_.run(trial, start_); }
  Order all_in_order() const;
  const Exchanges& idle_exchanges(uint32_t wait_ms);
  const RequestWork& work();
  void report(Judged judged);
  bool holds_until_polled(Trial trial, const std::vector<uint32_t>& points);
  bool overlap_work();
  uint32_t wait_for_resumed_work() const;
  void count(const Trial& trial, const TrialResult& result);
  bool is_only_bookkeeping(const Judged& judged);
  std::vector<uint32_t> begin_stalls();
  bool fails_at_any(Trial trial, const std::vector<uint32_t>& points);
  bool is_repaired_later(Judged& judged);
  bool fails(Trial trial);
  bool kill_leaves_all_or_nothing(Trial trial);
  std::optional<Judged> judge(const Trial& trial, const Masks& masks);
  std::vector<Baseline> baselines_for(const Trial& trial, const TrialResult& result) const;
  void vary(const Order& order);
  void vary_each_alone();

  SearchState& state_;
  Trial base_;
  Start start_ = Start::kUsual;
  std::optional<RequestWork> work_;
  std::vector<Order> varied_;
  std::vector<Allowed> variations_;  // the outcomes of varied serial trials
};

}  // namespace seedbed::examples
