// How services keep their states on disk.
#pragma once

#include <cstdint>

#include "protocols/parts/machine/durable_machine.h"

namespace seedbed::services {

inline machine::Options machine_options(uint64_t checkpoint_every) {
  return {.checkpoint_every = checkpoint_every,
          .recovered = ProbeName("services.recovered"),
          .refused = ProbeName("services.refused_to_start")};
}

}  // namespace seedbed::services
