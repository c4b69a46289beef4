// Explains a counter that is too high by the writes whose requests were sent more than once.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/check/linear/due_answer.h"

namespace seedbed::programs {

struct CountedTwice {
  std::string sentence;
  std::vector<const Entry*> writes;  // empty if the repetitions do not add up to the difference
};

// Prefers the latest writes, because earlier reads of the counter were right.
CountedTwice find_counted_twice(const CounterSum& sum,
                                const std::function<uint64_t(const Entry&)>& times_sent);

}  // namespace seedbed::programs
