// The arena, as a run uses it. A user's protocol may keep something of a run in a static, a global
// or a thread-local variable. Its run is therefore destroyed in the ordinary way. If something
// outside then still points into the arena, the arena is retired, and all later runs of the process
// use the ordinary heap. docs/decisions/0005-one-arena-for-each-run.md has the reasons.
//
//   RunArena::reset(arena_options_of(scenario));
//   ...                                              // inside: make, run and report a Simulation
//   end_run_in_arena(simulation, scenario, stacks, result);
#pragma once

#include <memory>

#include "sim/core/arena/arena.h"
#include "sim/core/stack_pool.h"
#include "sim/run/scenario.h"
#include "sim/run/verdict.h"

namespace seedbed {

class EventSink;
class Scheduler;
class Simulation;

// True if the scenario has a protocol in C++ that does not promise to leave globals alone.
bool may_change_globals(const Scenario& scenario);

// Tells Globals of a run that lasts as long as this object, if its scenario may change globals.
class [[nodiscard]] GlobalsWatch {
 public:
  explicit GlobalsWatch(const Scenario& scenario);
  ~GlobalsWatch();
  GlobalsWatch(const GlobalsWatch&) = delete;
  GlobalsWatch& operator=(const GlobalsWatch&) = delete;

 private:
  bool is_watching_;
};

ArenaOptions arena_options_of(const Scenario& scenario);

// Stops the run once the peak memory of the process has grown by `bytes`. The moment depends on the
// machine, so it serves only a rehearsal, whose result nobody sees.
std::unique_ptr<EventSink> bound_on_heap(Scheduler& scheduler, size_t bytes);

// Disposes of `simulation`, which was made in a RunArena::Inside scope. Call it outside. If
// that crashes after a run that had not failed, `result` becomes that crash.
void end_run_in_arena(Simulation* simulation, const Scenario& scenario, StackPool& stacks,
                      RunResult& result);

// The same for a simulation on the heap. One that has crashed is leaked.
void end_run_on_heap(std::unique_ptr<Simulation> simulation, const Scenario& scenario,
                     StackPool& stacks, RunResult& result);

}  // namespace seedbed
