// The budget of a check: a number of steps, or a limit on its processor time.
//
//   const auto opinion = within(effort, 4'000'000, terminal,
//                               [&](uint64_t steps) { return judge(history, steps); },
//                               [](const Opinion& opinion) { return opinion.undecided; });
//
// A step budget gives the same result on every machine. With a time limit, an undecided check is
// retried with four times the steps until it is decided or the next try would exceed the limit.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <optional>

#include "tools/cli/common/terminal.h"

namespace seedbed {

struct Effort {
  std::optional<uint64_t> steps;
  std::optional<std::chrono::milliseconds> time;
};

// The processor time of this process, on which the machine's load has no effect.
struct ProcessorClock {
  using duration = std::chrono::duration<int64_t, std::ratio<1, CLOCKS_PER_SEC>>;
  static duration now() { return duration(std::clock()); }
};

template <class Judge, class Undecided>
auto within(const Effort& effort, uint64_t usual, const Terminal& terminal, Judge judge,
            Undecided undecided) {
  using Clock = ProcessorClock;
  uint64_t steps = effort.steps.value_or(usual);
  const auto begin = Clock::now();
  while (true) {
    const auto before = Clock::now();
    auto result = judge(steps);
    const auto took =
        std::max<Clock::duration>(Clock::now() - before, std::chrono::microseconds(1));
    const auto left = effort.time.value_or(std::chrono::milliseconds(0)) - (Clock::now() - begin);
    const int64_t more = std::min<int64_t>(4, left / took);
    if (terminal.moving_progress) fmt::print(stderr, "\r\x1b[K");
    if (effort.steps || !undecided(result) || more < 2) return result;
    steps *= static_cast<uint64_t>(more);
    if (terminal.moving_progress) {
      fmt::print(stderr, "\rundecided after {:.0f} s, trying {} steps\x1b[K",
                 std::chrono::duration<double>(Clock::now() - begin).count(), steps);
      std::fflush(stderr);
    }
  }
}

}  // namespace seedbed
