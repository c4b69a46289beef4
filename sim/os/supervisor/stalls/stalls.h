// Stalls: decides where the threads of one node stall, and reports each stall when it ends.
//
//   if (stalls.applies(StallPlan::kCalls)) stalls.stall_at_call(thread, "before munmap", 1);
//
// A stall is named by its thread, its place, and the number of the thread's visit there. None of
// these changes when another stall is left out, as long as the thread takes the same path.
// docs/decisions/0028-stalls.md derives the odds, and defines debt, credit, rest and walk.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/frames/script_frame.h"
#include "sim/os/supervisor/stalls/stall_plan.h"

namespace seedbed::guest {

struct Kernel;
struct Thread;

// The innermost frame of `thread` that is the user's own code; empty if there is none.
std::string users_place_of(const Kernel& kernel, const Thread& thread);

// Its frames in Java or Python; only the user's, if there are any.
std::vector<ScriptFrame> script_frames_of(const Thread& thread, const std::vector<Frame>& native);

struct StallPlace {
  std::string text;
  bool is_users = false;  // it begins with a line of the user's own code
};
// Its innermost frames in the user's code, or else outside of standard libraries, or else any.
StallPlace place_of_stall(const Kernel& kernel, const Thread& thread);

class Stalls {
 public:
  struct Point {
    std::string_view thread;  // its lineage
    std::string_view place;
    uint64_t rarity = 1;  // divides the odds
    uint32_t weight = 1;  // multiplies them, for a point that stands for many places
    // Short stalls are as likely as long ones. It is for a point at which the others have been
    // woken already, so that what matters is in which of their steps the stall ends.
    bool has_any_scale = false;
  };

  Stalls(Kernel& kernel, const StallPlan& plan) : kernel_(kernel), plan_(plan) {}

  const StallPlan& plan() const { return plan_; }
  // Processes that have breakpoints for stalls keep them.
  void replace_plan(const StallPlan& plan) { plan_ = plan; }
  // True if threads may now stall at any of these kinds of place.
  bool applies(unsigned kinds) const;
  // True for the share of all places that this run uses, divided by `thinning`.
  bool selects(uint64_t place, uint64_t thinning = 1) const;

  struct Choice {
    Duration length{};  // zero: no stall
    uint64_t bits = 0;  // random, and the same whenever this visit stalls
  };
  // Counts a visit, and lets the Port decide about it.
  Choice choose(const Point& point);
  // Holds `thread` where it is. The report has `occasion` before the thread's stack.
  // `site` is the address of its breakpoint, if it has stopped at one.
  void begin(Thread& thread, Duration length, std::string_view occasion, Address site = 0);
  // With StallPlan::joins: if another thread is stalled at `site`, holds this one for as long. That
  // is no choice, and adds no debt.
  void join(Thread& thread, Address site);
  // Nothing if no thread is stalled.
  std::optional<Duration> next_end() const;
  // Does both for a place that is a system call. Returns true if the thread stalls.
  bool stall_at_call(Thread& thread, std::string_view place, uint64_t rarity);

  // For the end of a runtime's start, whose stalls would leave none for the program's threads.
  void cancel_debts() { lone_debt_ends_ = contended_debt_ends_ = {}; }

  // Reads the symbols that a report of a stall of `thread` needs.
  void fill_caches(const Thread& thread) const;

  void note_step(const Thread& thread);
  // Reports the stalls that are over, or whose threads are gone.
  void report_ended();

 private:
  struct Stall {
    int thread = 0;
    Duration length{};
    std::string sentence;
    bool is_users = false;  // as in StallPlace
    Duration end{};
    int address_space = 0;
    Address site = 0;
    uint32_t joined = 0;                     // threads
    std::map<int, std::string> others = {};  // the threads that have run meanwhile
  };

  Duration& end_of_debt();

  Kernel& kernel_;
  StallPlan plan_;
  std::map<uint64_t, uint64_t> visits_;  // by the hash of the point
  std::vector<Stall> current_;
  Duration last_end_{};
  // Stalls are a debt, which passing time pays off. Those that begin while another thread is ready
  // or stalled have their own, so that a program's lonely start does not use them up.
  Duration lone_debt_ends_{};
  Duration contended_debt_ends_{};
};

}  // namespace seedbed::guest
