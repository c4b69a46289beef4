// FirstThread: holds a node's programs at the call that would create their first thread. The run
// up to there can then be shared by several seeds.
//
//   FirstThread first({.max_length = 5s});
//   guest.run(port);
//   if (first.is_waiting()) first.release();
#pragma once

#include <cstdint>
#include <string>

#include "sim/core/time.h"
#include "sim/os/supervisor/call_observer.h"
#include "sim/os/supervisor/stalls/stall_plan.h"

namespace seedbed::guest {

struct Kernel;

class FirstThread final : public CallObserver {
 public:
  struct Options {
    Duration max_length{};           // of a start that is worth sharing
    bool waits_in_any_case = false;  // otherwise only after such a start
  };

  // Applies to the Guest that was made last, and must outlive it.
  explicit FirstThread(const Options& options);

  bool is_waiting() const { return state_ == State::kWaiting; }
  // Valid once the thread waits.
  bool is_start_worth_sharing() const { return is_start_worth_sharing_; }

  // The programs get other entropy from now on. If they have a plan of stalls, `plan` replaces it.
  void vary(uint64_t seed, const StallPlan& plan);
  // The thread is created when the programs run next.
  void release();

 private:
  enum class State { kExpected, kWaiting, kReleased };

  void before_call(const Call& /*call*/) override {}
  void before_lookup(const Call& /*call*/, const std::string& /*path*/) override {}
  bool allows_new_thread() override;

  Kernel& kernel_;
  Options options_;
  State state_ = State::kExpected;
  bool is_start_worth_sharing_ = false;
};

}  // namespace seedbed::guest
