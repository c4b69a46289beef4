// The bank's part of the spec: its roles, processes, client and checks.
#pragma once

#include <memory>
#include <vector>

#include "protocols/parts/shop/places.h"
#include "sim/run/protocol.h"

namespace seedbed::saga {

Places places_of_bank(const Setup& setup);
std::unique_ptr<Process> make_bank_process(Env& env, const Setup& setup);
std::unique_ptr<Client> make_bank_client(Env& env, const Setup& setup);
std::vector<CheckSpec> checks_of_bank();

}  // namespace seedbed::saga
