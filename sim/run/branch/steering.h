// Steering: carries out the branches of a script (script.proto) inside a run. It reseeds the
// choices, orders messages and threads by priorities, and adds the faults that a branch draws.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/choice.h"
#include "sim/fault/injector.h"
#include "sim/run/branch/step.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"

namespace seedbed {

class Steering final : public EventSink, private ChoicePolicy {
 public:
  // The arguments must outlive this object.
  Steering(const Scenario& scenario, Choices& choices, Injector& injector);
  ~Steering() override;
  Steering(const Steering&) = delete;
  Steering& operator=(const Steering&) = delete;

  // Call it while the run pauses at the time of the branch. It keeps no reference to `branch`.
  void follow(const run::Branch& branch);
  void set_watcher(StepWatcher& watcher) { watcher_ = &watcher; }

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;

 private:
  struct Rule {
    FaultDose dose;               // `slots` counts down
    std::vector<uint64_t> steps;  // sorted
    uint32_t max_delay_steps = 0;
    run::FaultRule::Target target{};
    bool replaces = false;
    uint32_t one_request_in = 0;
    NodeId last_actor = kWorld;  // the server that matched last
    // After a match: the server whose steps are counted down until the fault.
    NodeId awaited = kWorld;
    uint64_t steps_left = 0;
  };
  struct SiteFocus {
    std::string prefix;  // of the names of the sites
    Ratio scopes;
    Ratio odds;
  };

  uint64_t ambient(const Site& site, Scope scope, uint64_t bits) const override;
  Ratio odds(const Site& site, Scope scope, Ratio odds) const override;
  uint64_t thread_priority(Scope thread, uint64_t step) const override;

  void draw_faults(const run::FaultDraws& draws, Time from);
  void draw_doses(const run::FaultDraws& draws, Time from);
  void advance(Rule& rule, const TraceEvent& event, const NodeStep& step);
  void on_request(Time time);
  bool restarts(const Rule& rule, const TraceEvent& event);
  void fire(Rule& rule, const TraceEvent& event);
  uint64_t draw_for_rule() { return scramble(mix(fault_seed_, ++rule_draws_)); }
  void add(Fault fault);

  const Scenario& scenario_;
  Choices& choices_;
  Injector& injector_;
  const Time faults_begin_;
  // Rules and the watcher get times that count from here. Unknown during a set-up that moves it.
  std::optional<Duration> origin_;
  StepTracker steps_;
  StepWatcher* watcher_ = nullptr;
  uint32_t branches_with_draws_ = 0;
  uint32_t rule_faults_ = 0;
  // The fault that a rule began last, the shortest time that it may last, and when it was added.
  uint32_t last_rule_fault_ = 0;
  Duration last_min_duration_{};
  Time last_fired_ = kNever;
  Time last_fault_ends_ = kStart;  // at the latest
  uint64_t priority_seed_ = 0;
  run::Branch::Priorities priorities_ = run::Branch::NONE;
  uint64_t fault_seed_ = 0;
  uint64_t rule_draws_ = 0;  // since the last branch that has draws
  std::vector<Rule> rules_;
  std::vector<SiteFocus> foci_;
};

// True if a program begins a turn or an operation with this event.
bool begins_request(const TraceEvent& event);

// True if a branch of the script draws faults, which its lines then do not list.
bool draws_faults(const run::Script& script);

// Removes the draws of all branches, and the branches that had nothing else.
void remove_draws(run::Script& script);

// Throws ConfigError if a branch is out of order, or has a dose that no scenario could have.
void validate_branches(const run::Script& script, const Scenario& scenario);

}  // namespace seedbed
