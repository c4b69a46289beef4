#include "protocols/calvin/core/state_comparison.h"

namespace seedbed::calvin {

void StateComparison::told(const State& state) {
  compare(state, own_);
  if (own_.empty() || own_.back().first < state.epoch) leader_[state.epoch] = state.hash;
  own_.erase_before(own_.lower_bound(state.epoch));
}

void StateComparison::holds(const State& state) {
  compare(state, leader_);
  own_[state.epoch] = state.hash;
  leader_.erase_before(leader_.lower_bound(state.epoch + 1));
}

void StateComparison::compare(const State& state, const FlatMap<Epoch, uint64_t>& others) {
  const auto* other = others.find(state.epoch);
  if (other != others.end() && other->second != state.hash) differs_ = true;
}

}  // namespace seedbed::calvin
