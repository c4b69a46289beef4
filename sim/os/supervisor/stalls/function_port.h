// FunctionPort: what the world asks about the functions that the threads of a server enter. As with
// the Port, no function may block.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::guest {

class FunctionPort {
 public:
  virtual ~FunctionPort() = default;

  // The functions whose entry is to be reported in this slice. If not all can be watched, the first
  // ones are.
  virtual std::vector<std::string_view> awaited() = 0;
  // A thread enters one of them. With the result true, the slice ends, and the thread waits until
  // Guest::end_hold().
  virtual bool enter(std::string_view function) = 0;

  // While this is true, the node tells note_seen() of the functions that run.
  virtual bool is_surveying() = 0;
  // `remoteness` counts the reasons to try the function less often than others.
  virtual void note_seen(std::string function, uint32_t remoteness) = 0;
};

}  // namespace seedbed::guest
