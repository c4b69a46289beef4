// How the database, the queue and the consumer keep their states on disk.
#pragma once

#include <cstdint>

#include "protocols/parts/machine/durable_machine.h"

namespace seedbed::outbox {

inline machine::Options machine_options(uint64_t checkpoint_every) {
  return {.checkpoint_every = checkpoint_every,
          .recovered = ProbeName("outbox.recovered"),
          .refused = ProbeName("outbox.refused_to_start")};
}

}  // namespace seedbed::outbox
