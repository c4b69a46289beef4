// WorkProgress: lets a run go on after its faults for as long as its outstanding work reaches new
// lows. The work is first the clients' operations, and then what the protocol's meters count
// (sim/check/replicas/work_meter.h). A deadline that the scenario states stays binding.
//
//   WorkProgress progress(&scenario, &setup);      // after the checkers are made
//   for (EventSink* sink : progress.sinks()) stream.watch(*sink);
//   progress.control(scheduler);                   // only in a live run
//   ...
//   stream.watch(progress.sampler());              // at healing, or earlier
//   progress.await_servers();                      // once the quiet time is over
//   progress.name_the_bound(result);
//
// All that it knows comes from events, so a recorded trace gets the same report.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/replicas/work_meter.h"
#include "sim/core/event.h"
#include "sim/core/scheduler.h"
#include "sim/run/components/component_checks.h"
#include "sim/run/scenario.h"
#include "sim/run/verdict.h"

namespace seedbed {

// True if the scenario follows queues, or if its protocol or each of its components asks for that.
bool ends_by_progress(const Scenario& scenario);
// True if it does, and neither the scenario nor its clocks bind the clients to a deadline.
bool extends_clients_deadline(const Scenario& scenario);
// True if its clocks drift, and the bound on their difference assumes the default deadlines.
bool clocks_need_deadlines(const Scenario& scenario);

class WorkProgress final : public EventSink {
 public:
  // Both arguments must outlive this object.
  WorkProgress(const Scenario* scenario, const Setup* setup);
  WorkProgress(const WorkProgress&) = delete;
  WorkProgress& operator=(const WorkProgress&) = delete;

  // What must see the events of the run, after its checkers.
  std::vector<EventSink*> sinks();
  // Reads the meters now and then. It needs no event before healing.
  EventSink& sampler() { return sampler_; }

  // From now on, each answer after the faults extends the time limit of `scheduler`.
  void control(Scheduler& scheduler) { scheduler_ = &scheduler; }
  // After the healing: when the clients will have gone without an answer for too long.
  Time end_of_patience() const { return last_answer_.value_or(*healed_at_) + patience_; }
  // Blocks until no work is left, or until all that is left has stopped shrinking. Returns at once
  // if the servers' deadline is binding. Call control() first.
  void await_servers();
  // If the run has failed because its time was over, adds to the reason which limit that was, and
  // whether the work was still advancing.
  void name_the_bound(RunResult& result) const;

 private:
  struct Tracked {
    WorkMeters::Entry entry;
    Duration patience{};                  // how long its work may stand still
    std::optional<WorkLeft> lowest = {};  // since the last operation ended
    Time since{};                         // the first sample that showed `lowest`
    bool has_fallen = false;              // from an earlier sample

    Time stalls_at() const { return since + patience; }
  };

  // A system that advances sends messages, so those are the occasions for samples.
  class Sampler final : public EventSink {
   public:
    explicit Sampler(WorkProgress& progress) : progress_(progress) {}
    EventKinds interests() const override {
      return progress_.tracked_.empty() ? EventKinds() : EventKinds(EventKind::kSend);
    }
    void on_event(const TraceEvent& event) override {
      if (event.kind == EventKind::kSend && event.time >= progress_.next_sample_)
        progress_.sample(event.time);
    }

   private:
    WorkProgress& progress_;
  };

  // Shows the meter of a component the events of that component.
  class ComponentSink final : public EventSink {
   public:
    ComponentSink(const Component& component, EventSink& inner)
        : filter_(component), inner_(inner) {}
    EventKinds interests() const override { return inner_.interests(); }
    bool needs(Topic topic) const override { return inner_.needs(filter_.unscoped(topic)); }
    void on_event(const TraceEvent& event) override {
      if (const auto own = filter_.select(event)) inner_.on_event(*own);
    }

   private:
    ComponentFilter filter_;
    EventSink& inner_;
  };

  EventKinds interests() const override { return EventKinds(EventKind::kHeal, EventKind::kReturn); }
  void on_event(const TraceEvent& event) override;

  std::string patience_text() const;
  void track(const Setup& setup, const Component* component);
  void measure_anew(Time now);
  void sample(Time now);
  std::string bound_on_clients(const RunResult& result) const;
  std::string bound_on_servers(const RunResult& result) const;

  const run::Scenario& data_;
  const Setup& setup_;
  bool extends_clients_deadline_;
  bool extends_servers_deadline_;
  Scheduler* scheduler_ = nullptr;
  std::vector<Tracked> tracked_;
  std::deque<ComponentSink> component_sinks_;
  Sampler sampler_{*this};
  Duration patience_;
  std::optional<Time> healed_at_;
  std::optional<Time> last_answer_;  // after healing
  Time next_sample_ = kNever;
};

}  // namespace seedbed
