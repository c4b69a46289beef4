// Sabotage: generic bugs that can be injected into any protocol without changing its code. They act
// in the interface between a process and the simulator, for example by skipping a requested sync.
//
//   set_mutant(scenario, "sabotage.skipped-sync");
//
// Unlike a fault, a sabotage is active on every node for the whole of every run. It models a bug,
// so checkers excuse none of its consequences. Each time it takes effect, it emits a `reached`
// event with its name.
#pragma once

#include <span>
#include <string_view>

#include "sim/core/ids.h"

namespace seedbed {

class EventStream;

enum class Sabotage : uint8_t {
  kNone,
  kSkippedSync,
  kSkippedNameSync,
  kEarlyAnswer,
  kOverlookedError,
  kForgottenFile,
  kOldFiles,
  kLateAnswer,
  kNewIdentity,
  kWallClock,
};

struct SabotageInfo {
  Sabotage sabotage{};
  std::string_view name;   // "sabotage.skipped-sync"
  std::string_view wrong;  // the bug, in a phrase
  // A phrase about the protocol, printed if the sabotage never took effect.
  std::string_view idle;
};
std::span<const SabotageInfo> sabotages();

// Returns null if no sabotage is called `name`.
const SabotageInfo* find_sabotage(std::string_view name);

// Records that `sabotage` took effect on `victim`.
void strike(EventStream& stream, NodeId victim, Sabotage sabotage);

}  // namespace seedbed
