// GraphQL and JSON-RPC: all calls have one path, and an error has the status 200.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace seedbed::examples {

// Added to the status of a reply that reports an error. Like a status of the 500s, the sum is no
// success, and does not say whether the request has had its effect.
inline constexpr uint32_t kWithErrors = 1000;

// The first field of a GraphQL operation, or the method of a JSON-RPC call. Empty for other bodies.
std::string name_of_call(std::string_view body);

// By section 7.1 of the specification of GraphQL, and section 5 of that of JSON-RPC 2.0.
bool is_error_of_call(std::string_view body);

// "201", "200 with errors" or "no reply".
std::string status_in_words(uint32_t status);

}  // namespace seedbed::examples
