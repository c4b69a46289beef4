// A browser has no processes, so the search for a small run makes its trials itself, one at a time.
// This file takes the place of trial_pool.cc and worker_process.cc in sim/explore.
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/reproducer/trial_pool.h"
#include "sim/os/process/process_tree.h"

namespace seedbed {
namespace {

std::string& last_message() {
  static std::string message;
  return message;
}

}  // namespace

void MessageSocket::send(std::string_view message) const { last_message() = message; }
void discard_output() {}
Forked::~Forked() = default;
WorkerProcess::~WorkerProcess() = default;

// The work ends by its own budget.
std::string last_message_of(const WorkerProcess::Work& work,
                            const std::function<bool()>& /*must_stop*/) {
  work(MessageSocket());
  return std::exchange(last_message(), {});
}

// A browser tells no processor time. Its worker computes all the time.
std::chrono::nanoseconds own_tree_processor_time() {
  return std::chrono::steady_clock::now().time_since_epoch();
}

TrialPool::TrialPool(Runner& runner, const Reproducer& original, size_t /*workers*/,
                     std::function<bool()> must_stop)
    : runner_(runner), original_(original), capacity_(1), must_stop_(std::move(must_stop)) {}

TrialPool::~TrialPool() = default;

size_t TrialPool::busy() const { return slots_.size(); }

// Only real servers continue from the snapshot of a base.
void TrialPool::set_base(const Reproducer& /*best*/, const explore::ShrinkOutcome& /*outcome*/) {}

std::optional<explore::ShrinkOutcome> TrialPool::run(const std::vector<std::string>& trials) {
  if (must_stop_()) return std::nullopt;
  explore::ShrinkTrial trial;
  CHECK(trial.ParseFromString(trials.front()));
  return run_shrink_trial(runner_, original_, trial);
}

}  // namespace seedbed
