// Nemesis: Maelstrom's faults. Each kind begins at once, and then stops and begins in turn, at
// uniform intervals around --nemesis-interval.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "protocols/maelstrom/harness/net.h"
#include "protocols/maelstrom/harness/ops.h"
#include "sim/world/world.h"

namespace seedbed::maelstrom::harness {

enum class PartitionShape { kOne, kMinorityThird, kMajority, kMajoritiesRing };

// The grudge of that shape. `nodes` are in a random order; the first ones are cut off.
Grudge grudge_of(PartitionShape shape, const std::vector<std::string>& nodes);

class Nemesis {
 public:
  // `record` appends to the history. The servers are the first nodes of `world`.
  Nemesis(Env& env, World& world, Net& net, const Settings& settings,
          std::function<void(Op op)> record);

  // Starts a fiber for each kind of fault, which acts until `end_of_faults`.
  void run_until(NodeTime end_of_faults);
  // Blocks. Ends all faults.
  void heal();

 private:
  void begin(NemesisFault fault);
  void end(NemesisFault fault);
  std::vector<std::string> shuffled_nodes();
  // Blocks. Calls `change` for the machine of each of `nodes`, outside of any fiber.
  void change_machines(const std::vector<std::string>& nodes, void (*change)(Node& machine));

  Env& env_;
  World& world_;
  Net& net_;
  const Settings& settings_;
  std::function<void(Op op)> record_;
};

}  // namespace seedbed::maelstrom::harness
