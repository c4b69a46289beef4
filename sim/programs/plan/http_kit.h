// Declared HTTP operations, which are a built-in adapter of the kit for servers (server_kit.h).
// nodes/python/http_kit has the clients' program, and docs/reference/http.md the notation.
#pragma once

#include "sim/programs/plan/options.pb.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::programs {

// Checks `kit.http`, and fills in the kit's role and the check of the history. Throws
// ConfigError, without a place.
void complete_http_kit(servers::wire::Kit& kit, run::Scenario& data);

// Gives the clients a variable SEEDBED_HTTP_NUMBER for each field, with its name and its value.
void pass_http_operations(const servers::wire::Kit& kit, int patience_ms, run::Role& clients);

}  // namespace seedbed::programs
