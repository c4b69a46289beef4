// Maelstrom's four services as plain functions, which both scenarios and `maelstrom test` use.
// stores.h says what each one promises.
#pragma once

#include <array>
#include <string_view>

#include "protocols/maelstrom/endpoint.h"

namespace seedbed::maelstrom {

inline constexpr std::array<std::string_view, 4> kStandardServices{"lin-kv", "seq-kv", "lww-kv",
                                                                   "lin-tso"};

// Makes the service `name`, one of kStandardServices, with an empty state. The handler does not
// block, and returns null for an unknown type of request. `env` must outlive it.
Endpoint::Handler make_standard_service(std::string_view name, Env& env);

}  // namespace seedbed::maelstrom
