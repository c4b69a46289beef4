#include "sim/os/supervisor/spin/spin_state.h"

#include "sim/core/check.h"

namespace seedbed::guest {

SpinState::Loop SpinState::resume() {
  if (state_ == State::kFree) return {};
  CHECK(state_ == State::kUnparked);
  state_ = State::kRetrying;
  return loop_;
}

void SpinState::park(const Loop& loop) {
  CHECK(is_executing());
  CHECK(loop.period > 0 && loop.atomics <= loop.period);
  is_unchanged_ = state_ == State::kRetrying && loop.registers == loop_.registers;
  loop_ = loop;
  state_ = State::kParked;
}

void SpinState::leave() {
  CHECK(is_executing());
  state_ = State::kLeaving;
}

bool SpinState::finish_leaving() {
  if (state_ != State::kLeaving) return false;
  state_ = State::kFree;
  return true;
}

void SpinState::end_step(SpinCounters& counters) {
  if (state_ == State::kRetrying) state_ = State::kFree;
  if (state_ != State::kParked || !is_unchanged_) {
    ++counters.progress;
    turns_left_ = loop_.atomics;
  }
  seen_ = counters;
}

bool SpinState::has_news(const SpinCounters& counters) const {
  CHECK(state_ == State::kParked);
  return seen_ != counters;
}

bool SpinState::can_turn() const {
  CHECK(state_ == State::kParked);
  return turns_left_ > 0;
}

void SpinState::unpark(SpinCounters& counters) {
  CHECK(has_news(counters) || can_turn());
  state_ = State::kUnparked;
  const bool has_progress = seen_.progress != counters.progress;
  if (has_progress ? loop_.atomics == 0 : seen_.turns != counters.turns) return;
  turns_left_ = has_progress ? loop_.atomics : turns_left_ - 1;
  ++turns_;
  ++counters.turns;
}

void SpinState::interrupt() {
  if (state_ == State::kParked || state_ == State::kUnparked) state_ = State::kFree;
}

}  // namespace seedbed::guest
