// Asides: measurement callbacks that a run makes in addition to its events. They are not numbered,
// hashed or recorded, and are skipped if no listener is registered.
//
//   class Watch final : public EventSink, public Asides { ... };
//   Watch watch;
//   const Asides::Listening listening(watch);
//   runner.run(scenario, seed, {.watchers = {&watch}});     // also observes rehearsals
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/core/ids.h"
#include "sim/core/scheduler.h"
#include "sim/core/time.h"

namespace seedbed {

// A task's completed wait with a timeout.
struct TimedWait {
  enum class For : uint8_t {
    kTime,
    kNews,
    kAnswer
  };  // a sleep, a wait for a notification, an RPC call
  enum class End : uint8_t { kFired, kNotified, kKilled };
  const TaskGroup* group = nullptr;  // the task's group; do not dereference it later
  std::string_view task;
  For reason{};
  End end{};
  Duration timeout{};  // on the task's local clock
  Time begun{};
  Time over{};
};

class Asides {
 public:
  virtual ~Asides() = default;

  // Reports the task group of the incarnation that has just started on the node.
  virtual void on_tasks(NodeId /*of*/, const TaskGroup& /*tasks*/) {}
  virtual void on_timer(const TimedWait& /*wait*/) {}
  // Reports the kind of operation of the next disk_submit event: "write", "sync".
  virtual void on_disk_operation(std::string_view /*kind*/) {}
  // Reports that the next send event is a request made by `task`.
  virtual void on_request(std::string_view /*task*/) {}

  // A process or a program came within `distance` of something rare (Env::near_miss).
  virtual void on_near_miss(NodeId /*node*/, uint64_t /*name_hash*/, uint64_t /*distance*/) {}

  // The registered listener, usually null. Not synchronised, because a run has one thread.
  static Asides* listener() { return listener_; }

  // Registers a listener for the lifetime of this object.
  class [[nodiscard]] Listening {
   public:
    explicit Listening(Asides& listener) { listener_ = &listener; }
    ~Listening() { listener_ = nullptr; }
    Listening(const Listening&) = delete;
    Listening& operator=(const Listening&) = delete;
  };

 private:
  static constinit Asides* listener_;
};

// Created by a task before it waits. Reports how the wait ended, even if the task is killed.
class TimerTeller {
 public:
  TimerTeller(const Scheduler& scheduler, TimedWait::For reason, Duration timeout)
      : scheduler_(scheduler) {
    if (Asides::listener() != nullptr && timeout != kForever) [[unlikely]]
      begin(reason, timeout);
  }
  ~TimerTeller() {
    if (wait_) [[unlikely]]
      tell();
  }
  TimerTeller(const TimerTeller&) = delete;
  TimerTeller& operator=(const TimerTeller&) = delete;

  // Records that the task resumed, after a notification or a timeout.
  void ended(bool notified) {
    if (wait_) wait_->end = notified ? TimedWait::End::kNotified : TimedWait::End::kFired;
  }

 private:
  void begin(TimedWait::For reason, Duration timeout);
  void tell();

  const Scheduler& scheduler_;
  std::optional<TimedWait> wait_;
};

}  // namespace seedbed
