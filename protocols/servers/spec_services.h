// The rules of options.service.
#pragma once

#include <optional>

#include "sim/run/protocol.h"

namespace seedbed::servers {

// The first mistake in options.service.
std::optional<Objection> objection_to_services(const Setup& setup);

}  // namespace seedbed::servers
