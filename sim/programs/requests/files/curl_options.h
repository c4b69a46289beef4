// What the options of curl make of a request.
//
//   add_curl_request({"-u", "ann:pw", "--json", "{}", "localhost:8000/a"}, 3, "", file);
#pragma once

#include <span>
#include <string>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Adds a request for each URL among the `arguments`. Prose such as "curl is a tool" has none. The
// request gets `obstacle`, or one for an absent file or an unknown option. Throws ConfigError.
void add_curl_request(std::span<const std::string> arguments, size_t line, std::string obstacle,
                      RequestFile& file);

}  // namespace seedbed::examples::files
