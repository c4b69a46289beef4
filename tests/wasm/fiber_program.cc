// A program for fibers.mjs: two fibers take turns, and one of them uses a given amount of stack.
#include <array>
#include <cstddef>

#include "sim/core/fiber.h"

namespace {

struct Descent {
  int depth = 0;
  bool has_frames = false;  // false: it uses only the browser's call stack
  int reached = 0;
};

// Its variables must not be in the frames of its callers.
[[gnu::noinline]] void take_turns() { seedbed::Fiber::suspend(); }

// NOLINTNEXTLINE(misc-no-recursion)
[[gnu::noinline]] int descend_with_frames(int depth) {
  std::array<volatile char, 1024> kibibyte{};
  if (depth == 0) take_turns();
  return depth == 0 ? 0 : descend_with_frames(depth - 1) + 1 + kibibyte.at(depth % 1024);
}

// The call through a volatile pointer keeps the compiler from making a loop of it.
[[gnu::noinline]] int descend(int depth) {
  static int (*volatile next)(int) = descend;
  if (depth == 0) take_turns();
  return depth == 0 ? 0 : next(depth - 1) + 1;
}

void run(void* argument) {
  Descent& descent = *static_cast<Descent*>(argument);
  descent.reached = (descent.has_frames ? descend_with_frames : descend)(descent.depth);
}

}  // namespace

// Returns the depth from which the fiber has come back.
extern "C" int use_stack(int depth, bool has_frames) {
  seedbed::StackPool stacks;
  Descent deep{.depth = depth, .has_frames = has_frames};
  Descent shallow{.depth = 1, .has_frames = true};
  seedbed::Fiber killed(stacks, run, &shallow);
  seedbed::Fiber fiber(stacks, run, &deep);
  killed.resume();
  fiber.resume();
  killed.kill();
  fiber.resume();
  return deep.reached;
}
