// Keeper: the released name of a DurableMachine on a disk.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocols/parts/machine/durable_machine.h"

namespace seedbed::services {

// The probes that recovery reaches. A protocol lists these names in ProtocolSpec::probes.
struct KeeperProbes {
  ProbeName recovered = "services.recovered";
  ProbeName refused = "services.refused_to_start";
};

template <class State>
class Keeper : public machine::DurableMachine<State> {
 public:
  Keeper(Env& env, std::string_view directory, uint64_t checkpoint_every,
         KeeperProbes probes = KeeperProbes())
      : machine::DurableMachine<State>(env, directory,
                                       {.checkpoint_every = checkpoint_every,
                                        .recovered = probes.recovered,
                                        .refused = probes.refused}) {}
};

}  // namespace seedbed::services
