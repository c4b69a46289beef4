#include "sim/programs/requests/search/trial_runner.h"

#include <algorithm>
#include <optional>
#include <stdexcept>

#include "sim/run/attempts.h"
#include "sim/run/simulation.h"

namespace seedbed::examples {
namespace {

constexpr size_t kMaxSnapshotBytes = size_t{4} << 30;
// Each level keeps all threads of the programs.
constexpr size_t kMaxLevels = 5;
// A snapshot that fails has cost a start.
constexpr int kMaxFailures = 4;

std::vector<std::string> stages_of(const Trial& trial) {
  std::vector<std::string> stages;
  if (trial.skips_ids_at_start()) return stages;
  for (const Request& request : trial.before()) stages.push_back(request.SerializeAsString());
  stages.emplace_back();  // the look at the databases
  return stages;
}

}  // namespace

// A run whose client takes its trial from the search.
class TrialRunner::FedRun {
 public:
  explicit FedRun(TrialRunner& runner, const FileRecorder* recorder = nullptr)
      : runner_(runner), recorder_(recorder) {}

  // Runs until the client is ready.
  void start() {
    while (attempts_.next()) {
      begin_attempt();
      run_until_pause(0);
    }
    if (!is_running_) throw std::runtime_error("the run has ended before its first request");
  }

  TrialResult run_from_start(const TrialOrder& order) {
    TrialResult result;
    while (attempts_.next()) {
      begin_attempt();
      result = carry_out(order);
    }
    return result;
  }

  TrialResult run_in_branch(const TrialOrder& order) {
    TrialResult result = carry_out(order);
    result.set_needs_another_attempt(attempts_.next());
    return result;
  }

 private:
  void begin_attempt() {
    simulation_.emplace(runner_.scenario_, runner_.seed_, runner_.stacks_, no_watchers_, nullptr,
                        false);
    attempts_.attach(*simulation_);
    feed_ = simulation_->setup().views->get<TrialFeed>();
    feed_->recorder = recorder_;
    simulation_->start();
    time_ = kStart;
    is_running_ = true;
  }

  void run_until_pause(uint32_t stage) {
    while (is_running_ && feed_->paused_after_stage != stage)
      is_running_ = simulation_->run_until(time_ += TrialFeed::kStep);
  }

  TrialResult carry_out(const TrialOrder& order) {
    feed_->trial = order.has_trial() ? std::optional(order.trial()) : std::nullopt;
    feed_->sends_each_once = !order.has_trial();
    if (order.has_pause_at_stage()) {
      run_until_pause(order.pause_at_stage());
      return {};
    }
    simulation_->run_until(kNever);
    simulation_->finish();
    RunResult run;
    simulation_->report(run);
    TrialResult result = feed_->result;
    result.set_is_finished(run.run_end == RunEnd::kCompleted && !result.lacks_rows());
    for (const auto& [name, count] : run.probes) {
      Probe& probe = *result.add_probe();
      probe.set_name(name);
      probe.set_count(count);
    }
    result.set_reason(result.lacks_rows() ? "a database could not be read" : run.reason);
    if (run.verdict == Verdict::kViolation || run.verdict == Verdict::kLiveness)
      result.set_failed_check(run.reason_check);
    return result;
  }

  TrialRunner& runner_;
  const FileRecorder* recorder_;
  std::vector<EventSink*> no_watchers_;
  Attempts attempts_;
  std::optional<Simulation> simulation_;
  std::shared_ptr<TrialFeed> feed_;
  Time time_ = kStart;
  bool is_running_ = false;
};

TrialRunner::TrialRunner(Scenario scenario, uint64_t seed, StackPool& stacks)
    : scenario_(std::move(scenario)), seed_(seed), stacks_(stacks) {}

TrialRunner::~TrialRunner() = default;

TrialResult TrialRunner::run(const Trial& trial) {
  TrialOrder order;
  *order.mutable_trial() = trial;
  return run(order);
}

TrialResult TrialRunner::record(const FileRecorder& recorder) {
  return FedRun(*this, &recorder).run_from_start({});
}

TrialResult TrialRunner::run(const TrialOrder& order) {
  try {
    if (go_back_for(order.has_trial() ? stages_of(order.trial()) : Stages())) {
      TrialResult result;
      CHECK(result.ParseFromString(snapshot_->branch(order.SerializeAsString())));
      if (!result.needs_another_attempt()) return result;
      obstacle_ = kNewSpinLoop;
    }
  } catch (const std::runtime_error& error) {
    give_up(error);
  }
  return FedRun(*this).run_from_start(order);
}

void TrialRunner::keep(const Trial& trial, int stage) {
  Stages stages = stages_of(trial);
  stages.resize(std::min(stages.size(), static_cast<size_t>(stage)));
  try {
    if (stages.empty() || !go_back_for(stages) || (!levels_.empty() && levels_.back() == stages))
      return;
    // The last level stays free for a snapshot that has all the stages of its trials.
    while (levels_.size() + (stage > trial.before_size() ? 0 : 1) >= kMaxLevels) {
      snapshot_->ascend();
      levels_.pop_back();
    }
    TrialOrder order;
    *order.mutable_trial() = trial;
    order.set_pause_at_stage(static_cast<uint32_t>(stages.size()));
    TrialResult result;
    CHECK(result.ParseFromString(snapshot_->descend(order.SerializeAsString())));
    levels_.push_back(std::move(stages));
    if (!result.needs_another_attempt()) return;
    snapshot_->ascend();
    levels_.pop_back();
  } catch (const std::runtime_error& error) {
    give_up(error);
  }
}

bool TrialRunner::go_back_for(const Stages& stages) {
  if (snapshot_ == nullptr && failures_ < kMaxFailures) {
    FedRun held(*this);
    const auto run_branch = [&](const std::string& bytes) {
      TrialOrder order;
      CHECK(order.ParseFromString(bytes));
      return held.run_in_branch(order).SerializeAsString();
    };
    snapshot_ = control_of(scenario_, stacks_)
                    .pause({[&] { held.start(); }, run_branch, kMaxSnapshotBytes});
  }
  while (!levels_.empty() &&
         std::ranges::mismatch(levels_.back(), stages).in1 != levels_.back().end()) {
    snapshot_->ascend();
    levels_.pop_back();
  }
  return snapshot_ != nullptr;
}

void TrialRunner::give_up(const std::exception& error) {
  // An obstacle at the start would recur.
  failures_ += snapshot_ == nullptr ? kMaxFailures : 1;
  obstacle_ = error.what();
  snapshot_.reset();
  levels_.clear();
}

}  // namespace seedbed::examples
