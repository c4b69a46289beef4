// Reads the services of a scenario with real servers, without its protocol's types.
#pragma once

#include "sim/core/check.h"
#include "sim/run/plan/service.pb.h"
#include "sim/run/scenario.h"

namespace seedbed {

// Empty unless the scenario runs real servers.
inline servers::wire::ServiceFields service_fields_of(const Scenario& scenario) {
  servers::wire::ServiceFields fields;
  if (scenario.protocol->runs_real_servers)
    CHECK(fields.ParseFromString(scenario.options->SerializeAsString()));
  return fields;
}

inline bool runs_in_image(const servers::wire::Service& service) {
  return !service.image().empty() || service.has_build();
}

}  // namespace seedbed
