#include "sim/core/guard.h"

#include <utility>

#include "sim/core/guard/guard_refuse.h"

namespace seedbed {

namespace guard_state {

constinit Scheduler* run = nullptr;
constinit uint64_t refused = 0;

}  // namespace guard_state

Guard::Guard(Scheduler& run) : before_(std::exchange(guard_state::run, &run)) {
  if (before_ == nullptr) guard_state::refused = 0;
}
Guard::~Guard() { guard_state::run = before_; }

bool Guard::available() {
  return guard_symbols_linked() && guard_doors_linked() && guard_locks_linked() &&
         guard_exits_linked();
}
ChildDoor::ChildDoor() : guarded_(guard_state::run) { guard_state::run = nullptr; }
ChildDoor::~ChildDoor() { guard_state::run = guarded_; }

bool Guard::up() { return guard_state::run != nullptr; }

}  // namespace seedbed
