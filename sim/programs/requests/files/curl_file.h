// The single curl commands in a README, or from a browser's "Copy as cURL".
//
//   $ TOKEN=$(curl -s localhost:8000/login -d user=ann | jq -r .token)
//   $ curl -H "Authorization: Bearer $TOKEN" localhost:8000/orders
//
// Nothing is run. A variable that no line gives a plain value is a placeholder. A command that
// needs more of a shell is left out.
#pragma once

#include <string_view>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

bool has_curl_command(std::string_view text);

// Adds the requests of `text`, which begins at `first_line` of `file`. Throws ConfigError.
void read_curl_file(std::string_view text, RequestFile& file, size_t first_line = 1);

}  // namespace seedbed::examples::files
