// The probes of this library, for the protocols that are built on it.
#pragma once

#include <vector>

#include "sim/run/protocol.h"

namespace seedbed::services {

inline std::vector<ProbeSpec> probes() {
  return {
      {"services.recovered", "a service recovered its state from its disk"},
      {"services.refused_to_start",
       "recovery found that the disk had lost synced data, and refused to start"},
      {"services.answered_from_inbox",
       "a retried request was answered from the inbox, not executed again"},
      {"services.undone_before_it_came",
       "a compensation arrived before its step, and left a tombstone"},
      {"services.asked_outside_again", "a request to the payment provider was retried"},
  };
}

}  // namespace seedbed::services
