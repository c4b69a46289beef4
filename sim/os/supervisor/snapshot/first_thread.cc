#include "sim/os/supervisor/snapshot/first_thread.h"

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/snapshot/snapshot.h"
#include "sim/os/supervisor/stalls/instruments.h"

namespace seedbed::guest {
namespace {

// A shorter start costs little more than the forks that would replace it.
constexpr uint64_t kMinCallsOfSharedStart = 1500;

}  // namespace

FirstThread::FirstThread(const Options& options) : kernel_(newest_kernel()), options_(options) {
  CHECK(kernel_.observer == nullptr);
  kernel_.observer = this;
}

bool FirstThread::allows_new_thread() {
  if (state_ != State::kExpected) return state_ == State::kReleased;
  // Processes with shared memory can race like threads, and have their breakpoints already.
  const auto shares_memory = [](const auto& process) {
    return !process->status && process->breakpoints->is_shared;
  };
  is_start_worth_sharing_ = kernel_.calls >= kMinCallsOfSharedStart &&
                            kernel_.now() - kernel_.started <= options_.max_length &&
                            std::ranges::none_of(kernel_.processes, shares_memory);
  state_ = State::kWaiting;
  if (!is_start_worth_sharing_ && !options_.waits_in_any_case) release();
  return state_ == State::kReleased;
}

void FirstThread::vary(uint64_t seed, const StallPlan& plan) {
  CHECK(is_waiting());
  const ChildDoor door;
  vary_entropy(seed);
  if (kernel_.instruments != nullptr && kernel_.instruments->stalls().plan().kinds != 0)
    kernel_.instruments->stalls().replace_plan(plan);
}

void FirstThread::release() {
  state_ = State::kReleased;
  kernel_.observer = nullptr;
}

}  // namespace seedbed::guest
