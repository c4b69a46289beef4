// WorkMeter: measures the work that the servers have yet to do after the faults, such as entries
// that a follower lacks. A run goes on while that work shrinks (sim/run/progress/work_progress.h).
//
//   class AllApplied final : public Checker, public WorkMeter {
//     WorkLeft work_left() const override { return {.unit = "missing entries", .amount = ...}; }
//   };
//   return metered(std::make_unique<AllApplied>(), *setup.views);      // where the check is made
//
// A meter is a function of the events so far, as a checker is. It counts only work that can still
// be done, and nothing that a retry changes.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/checker.h"
#include "sim/check/shared_views.h"
#include "sim/core/check.h"

namespace seedbed {

struct WorkLeft {
  std::string_view unit;  // a literal: "missing entries"
  uint64_t amount = 0;
  // Steps towards lowering `amount`, such as the received bytes of a snapshot. It must be bounded.
  uint64_t steps_done = 0;

  bool is_less_than(const WorkLeft& other) const {
    return amount < other.amount || (amount == other.amount && steps_done > other.steps_done);
  }
};

class WorkMeter {
 public:
  virtual ~WorkMeter() = default;

  virtual WorkLeft work_left() const = 0;
  // How long a correct system may leave this work alone, as between rare rounds of gossip.
  virtual Duration longest_pause() const { return {}; }
};

// The shared view that lists the meters of a setup. They must live until the run is judged.
struct WorkMeters {
  struct Entry {
    std::string check;  // that fails if the work is not done
    const WorkMeter* meter = nullptr;
    EventSink* sink = nullptr;  // gets the run's events; null for a meter that is a checker
  };
  std::vector<Entry> all;
};

// Lists `meter` among the meters of `views`. A checker must show it the run's events.
inline void add_meter(std::string_view check, const WorkMeter& meter, SharedViews& views) {
  views.get<WorkMeters>()->all.push_back({.check = std::string(check), .meter = &meter});
}

// Lists `checker`, which must also be a WorkMeter, among the meters of `views`, and returns it.
inline std::unique_ptr<Checker> metered(std::unique_ptr<Checker> checker, SharedViews& views) {
  const auto* meter = dynamic_cast<const WorkMeter*>(checker.get());
  CHECK(meter != nullptr);
  add_meter(checker->name(), *meter, views);
  return checker;
}

}  // namespace seedbed
