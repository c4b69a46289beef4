// Reads a scenario that has passed the gate (sim/os/secrets/gate.h).
#pragma once

#include <span>
#include <string>

#include "sim/core/check.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/scenario.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed {

// Like parse_scenario(). A reference to an unknown value may be invalid where it stands, as in a
// host name, and the scenario is then not validated. require_secrets() refuses to run it.
inline Scenario parse_stored_scenario(const std::string& stored, const std::string& name,
                                      const std::string& place,
                                      std::span<const ProtocolSpec> protocols) {
  const std::string text = resolved_fields(stored);
  try {
    return parse_scenario(text, name, place, protocols);
  } catch (const ConfigError&) {
    if (missing_secrets(text).empty()) throw;
    return parse_unvalidated_scenario(text, name, place, protocols);
  }
}

}  // namespace seedbed
