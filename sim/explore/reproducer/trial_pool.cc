#include "sim/explore/reproducer/trial_pool.h"

#include <algorithm>
#include <iterator>
#include <thread>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/process/process_tree.h"
#include "sim/run/branch/variant_runner.h"

namespace seedbed {

TrialPool::TrialPool(Runner& runner, const Reproducer& original, size_t workers,
                     std::function<bool()> must_stop)
    : runner_(runner),
      original_(original),
      capacity_(workers > 0 ? workers : std::max(1U, std::thread::hardware_concurrency())),
      must_stop_(std::move(must_stop)) {}

TrialPool::~TrialPool() {
  for (Slot& slot : slots_) {
    if (slot.trial.empty()) slot.process.finish();
  }
}

size_t TrialPool::busy() const {
  return slots_.size() - std::ranges::count(slots_, std::string(), &Slot::trial);
}

void TrialPool::set_base(const Reproducer& best, const explore::ShrinkOutcome& outcome) {
  if (outcome.dated_script().empty()) return;
  DatedScript lines = decode_lines(outcome.dated_script());
  lines.script = best.script;
  explore::ShrinkTrial trial;
  trial.set_base(encode_lines(std::move(lines)));
  base_ = trial.SerializeAsString();
}

std::optional<explore::ShrinkOutcome> TrialPool::run(const std::vector<std::string>& trials) {
  std::erase_if(finished_,
                [&](const auto& entry) { return std::ranges::count(trials, entry.first) == 0; });
  while (!finished_.contains(trials.front())) {
    if (must_stop_()) return std::nullopt;
    for (const std::string& trial : trials) {
      const auto known = finished_.find(trial);
      if (known == finished_.end()) {
        start_if_possible(trial);
      } else if (known->second.shows_failure()) {
        break;  // the caller will hardly ask for a later one
      }
    }
    if (!collect_one()) return std::nullopt;
  }
  explore::ShrinkOutcome outcome = std::move(finished_.extract(trials.front()).mapped());
  if (!outcome.config_error().empty()) throw ConfigError(outcome.config_error());
  return outcome;
}

void TrialPool::start_if_possible(const std::string& trial) {
  if (std::ranges::count(slots_, trial, &Slot::trial) > 0) return;
  auto idle = std::ranges::find(slots_, std::string(), &Slot::trial);
  if (idle == slots_.end()) {
    if (slots_.size() == capacity_) return;
    idle = slots_.emplace(idle, [this](const MessageSocket& parent) { serve(parent); });
  }
  idle->trial = trial;
  idle->process.socket().send(trial + base_);  // the parser merges the two
}

bool TrialPool::collect_one() {
  std::vector<const WorkerProcess*> workers;
  for (const Slot& slot : slots_) workers.push_back(&slot.process);
  const std::optional<size_t> ready = wait_for_any(workers, must_stop_);
  if (!ready) return false;
  const auto slot = std::next(slots_.begin(), static_cast<ptrdiff_t>(*ready));
  const std::optional<std::string> answer = slot->process.socket().receive();
  (void)finished_[std::exchange(slot->trial, {})].ParseFromString(answer.value_or(""));
  if (!answer) slots_.erase(slot);
  return true;
}

void TrialPool::serve(const MessageSocket& parent) {
  VariantRunner variants;
  while (const std::optional<std::string> request = parent.receive()) {
    explore::ShrinkTrial trial;
    CHECK(trial.ParseFromString(*request));
    explore::ShrinkOutcome outcome;
    try {
      outcome = run_shrink_trial(runner_, original_, trial, &variants);
    } catch (const ConfigError& error) {
      outcome.set_config_error(error.what());
    }
    parent.send(outcome.SerializeAsString());
    reap_orphans();
  }
}

}  // namespace seedbed
