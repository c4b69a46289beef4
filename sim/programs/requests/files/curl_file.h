// The curl commands in a shell script, in a README, or from a browser's "Copy as cURL".
//
//   $ TOKEN=$(curl -s localhost:8000/login -d user=ann | jq -r .token)
//   $ curl -H "Authorization: Bearer $TOKEN" localhost:8000/orders
//
// Nothing is run. Lines without curl or an assignment are skipped, and so are loops and conditions.
#pragma once

#include <string_view>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Adds the requests of `text`, which begins at `first_line` of `file`. Throws ConfigError.
void read_curl_file(std::string_view text, RequestFile& file, size_t first_line = 1);

}  // namespace seedbed::examples::files
