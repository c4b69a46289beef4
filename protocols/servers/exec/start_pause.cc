#include "protocols/servers/exec/start_pause.h"

#include <utility>

#include "sim/programs/node/stall_settings.h"

namespace seedbed::servers {

void StartPause::prepare(programs::Machine& machine) {
  if (start_->pause == CommandStart::Pause::kNever) return;
  first_thread_.emplace(guest::FirstThread::Options{
      .max_length = CommandStart::kMaxLength,
      .waits_in_any_case = start_->pause == CommandStart::Pause::kAlways});
  if (!start_->is_trial) return;
  machine.shared().programs->abandon();
  const auto unobserved = std::make_shared<ProgramInputs>(ProgramScope::inputs());
  unobserved->block_watcher = nullptr;
  unobserved->strace = nullptr;
  trial_scope_.emplace(unobserved);
}

bool StartPause::begins() {
  if (start_->has_ended || !first_thread_ || !first_thread_->is_waiting()) return false;
  start_->has_ended = true;
  start_->is_worth_sharing = first_thread_->is_start_worth_sharing();
  return true;
}

void StartPause::sit_out(programs::Machine& machine) {
  Env& env = machine.env();
  env.sleep(CommandStart::kLengthOfPause);
  // The shrinker dates a choice by the event before it, so this one lets its snapshots come here.
  programs::reach(env, kEndOfStartProbe);
  if (const uint64_t seed = start_->seed; seed != start_->seed_of_start) {
    programs::reach(env, kSharedStartProbe);
    Choices& choices = env.scheduler().choices();
    choices.override_with({});  // only watched choices can change their seed
    choices.reseed(seed);
    if (start_->draws_faults) choices.draw_faults(seed);
    // The start has already decided whether there are stalls at all.
    auto settings = machine.shared().options.supervision;
    settings.set_stall_percent(100);
    Choices own(seed);
    first_thread_->vary(seed, programs::draw_stall_plan(own, settings));
  }
  first_thread_->release();
}

}  // namespace seedbed::servers
