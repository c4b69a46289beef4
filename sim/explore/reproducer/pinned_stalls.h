// The shrinker's pass for stalls in Java. Most of them move when an earlier one is left out, so the
// one that causes a failure seems to need all before it. This pass finds the last choice that is
// needed, and pins it to its bytecode (sim/os/supervisor/stalls/java_pins.h). If that is not
// enough, it does the same with the last of the others that is needed, and so on.
//
//   if (has_java_ambushes(shrinker.best().script)) pin_java_stalls(shrinker, LastChoice::kUnknown);
#pragma once

#include <cstdint>

#include "sim/explore/reproducer/shrinker.h"

namespace seedbed {

// Without any, a run may still have stalls at the system calls of a JVM.
bool has_java_ambushes(const run::Script& script);

enum class LastChoice : uint8_t { kUnknown, kNeeded };

// Blocks. Takes one run to find out that a script's stalls are not in Java.
void pin_java_stalls(Shrinker& shrinker, LastChoice last);

}  // namespace seedbed
