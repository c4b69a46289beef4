// Schedule: the choices of one run about its test templates. Each is keyed by the seed and a turn,
// so a turn keeps its time and its command when the shrinker removes others.
//
//   Schedule schedule(read_test_templates(folder), choices);
//   if (const TestCommand* first = schedule.first()) run(*first);
//   for (uint64_t turn = 1; ...; ++turn) start(schedule.command_of(turn));
#pragma once

#include <cstdint>
#include <initializer_list>
#include <vector>

#include "sim/core/choice.h"
#include "sim/core/time.h"
#include "sim/os/process/test_template.h"

namespace seedbed::servers {

class Schedule {
 public:
  // `choices` must outlive it.
  Schedule(std::vector<TestTemplate> templates, Choices& choices);

  const std::vector<TestTemplate>& templates() const { return templates_; }

  // Each of these returns null if the run has no such command.
  const TestCommand* first() const;
  // Turn 1 has a driver, if the template has any. If that is a singleton driver, later turns have
  // only anytime_ commands. Otherwise no turn has a singleton driver.
  const TestCommand* command_of(uint64_t turn) const;
  // An eventually_ or a finally_ command.
  const TestCommand* last() const;
  // Replaces a finally_ command that may not run.
  const TestCommand* eventually() const;

  // The time from the previous turn to `turn`.
  Duration gap_before(uint64_t turn, Duration min, Duration max) const;
  // How many parallel drivers may run at once.
  size_t max_parallel_drivers() const;

 private:
  uint64_t draw(const Site& site, uint64_t ordinal = 0) const;
  const TestCommand* pick(std::initializer_list<TestCommand::Kind> kinds, uint64_t bits) const;

  std::vector<TestTemplate> templates_;
  Choices& choices_;
  Scope scope_;
};

}  // namespace seedbed::servers
