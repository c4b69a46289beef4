// TrialJudge: decides whether a trial has an outcome that no serial trial of its requests has.
//
//   TrialJudge judge(state, base);   // with `before`, `tested`, `read` and `wait_ms`
//   if (judge.fails(trial)) ...      // the state has reported a finding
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

using Order = std::vector<uint32_t>;  // positions in Trial::tested

// The outcome of the serial trial of `order`.
Allowed allowed_of(const Order& order, const TrialResult& result);
Exchange exchange_of(const Message& message);

// All functions that are not const block.
class TrialJudge {
 public:
  struct Baseline {
    Order order;
    Trial::Way way = Trial::IN_ORDER;
  };
  struct Judged {
    Trial trial;  // with its allowed outcomes
    std::vector<Difference> differences;
    Baseline nearest;
  };

  // `state` must outlive this object.
  TrialJudge(SearchState& state, Trial base);

  const Trial& base() const { return base_; }
  Order all_in_order() const;
  Trial serial_trial(const Order& order) const;
  // Gives background work all the time that the scenario allows it.
  void wait_long(Trial& trial) const;

  const TrialResult& run(const Trial& trial) { return state_.run(trial, start_); }
  const TrialResult& serial(const Order& order) { return run(serial_trial(order)); }
  // Later trials continue a start that has places for stalls.
  void begin_stalls();

  const RequestWork& work();  // of all tested requests
  RequestWork work_of(const Order& order);

  // Masks what changes if the requests come a little later, and generate other ids.
  void learn_masks(const Order& order);
  // Masks all that differs anyway after each single request.
  void vary_each_alone();

  // Counts the trial, and reports its mismatch unless that repeats an earlier finding. True if
  // further points need no trial; see SearchState::looks_past_rows.
  bool fails(Trial trial);

  // The steps of fails().
  void count(const Trial& trial, const TrialResult& result);
  std::optional<Judged> mismatch_in(const Trial& trial, const Masks& masks);
  void report(Judged judged);

 private:
  const Exchanges& idle_exchanges(uint32_t wait_ms);
  bool is_only_bookkeeping(const Judged& judged);
  bool is_repaired_later(Judged& judged);
  std::vector<Baseline> baselines_for(const Trial& trial, const TrialResult& result) const;
  void vary(const Order& order);

  SearchState& state_;
  Trial base_;
  Start start_ = Start::kUsual;
  std::optional<RequestWork> work_;
  std::vector<Order> varied_;
  std::vector<Allowed> variations_;  // the outcomes of varied serial trials
};

}  // namespace seedbed::examples
