// SpinState: where one thread stands with a loop that repeats its state until another thread
// changes memory. docs/decisions/0027-spin-loops.md describes the mechanism.
//
//   kFree      -- park() ------------> kParked
//   kParked    -- unpark() ----------> kUnparked
//   kUnparked  -- resume() ----------> kRetrying
//   kRetrying  -- park() ------------> kParked
//   kRetrying  -- end_step() --------> kFree
//   kFree, kRetrying -- leave() -----> kLeaving -- finish_leaving() --> kFree
//   kParked, kUnparked -- interrupt() --> kFree
#pragma once

#include <cstddef>
#include <cstdint>

namespace seedbed::guest {

// Counts what could end a spin, over all threads of a Kernel.
struct SpinCounters {
  uint64_t progress = 0;  // steps that may have changed memory
  uint64_t turns = 0;     // moves of a parked thread to the next atomic instruction of its loop

  bool operator==(const SpinCounters&) const = default;
};

class SpinState {
 public:
  struct Loop {
    size_t period = 0;       // in instructions; 0: there is no loop
    size_t atomics = 0;      // atomic instructions in one period
    uint64_t registers = 0;  // their hash at the point of the cycle where a probe ends
  };

  // --- While the thread executes ---

  // Returns the loop from which the thread was unparked, if any.
  Loop resume();
  // Before which of a loop's `atomics` to park the thread, from 1. 0 if the loop has none.
  size_t atomic_to_park_at(size_t atomics) const { return atomics == 0 ? 0 : 1 + turns_ % atomics; }
  void park(const Loop& loop);
  // The thread has left a loop that may hold a lock, to call futex(2).
  void leave();

  // --- In the scheduler ---

  // True once after leave().
  bool finish_leaving();
  // Counts the step as progress, unless it has only parked the thread in the same state again.
  void end_step(SpinCounters& counters);
  // These two take a parked thread. True if the counters have changed since its last step.
  bool has_news(const SpinCounters& counters) const;
  // True if it has yet to be parked before some atomic instruction since the last progress.
  bool can_turn() const;
  // Needs has_news() or can_turn(). The thread turns, unless the only news is another one's turn.
  void unpark(SpinCounters& counters);
  // The thread is about to run a signal handler, so its next instructions are not the loop's.
  void interrupt();

 private:
  enum class State {
    kFree,      // it is not known to spin
    kParked,    // as is Thread::state
    kUnparked,  // it is ready, and its next instruction is still in `loop_`
    kRetrying,  // it executes its first step since then
    kLeaving,   // see leave()
  };

  bool is_executing() const { return state_ == State::kFree || state_ == State::kRetrying; }

  State state_ = State::kFree;
  Loop loop_;                  // in which the thread was parked last
  bool is_unchanged_ = false;  // in kParked: it has retried, and has the same registers as before
  SpinCounters seen_;          // at the end of its last step
  size_t turns_ = 0;           // in all its loops
  size_t turns_left_ = 0;      // until it waits for progress again
};

}  // namespace seedbed::guest
