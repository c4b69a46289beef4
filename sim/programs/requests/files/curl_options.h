// What the options of curl make of a request.
//
//   add_curl_request({"-u", "ann:pw", "--json", "{}", "localhost:8000/a"}, {.line = 3}, file);
#pragma once

#include <optional>
#include <span>
#include <string>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

struct CurlContext {
  size_t line = 0;
  std::optional<std::string> input = {};  // for "@-"
};

// Adds a request for each URL among the `arguments`. Prose such as "curl is a tool" has none. A
// request whose data is in an absent file is left out. Throws ConfigError.
void add_curl_request(std::span<const std::string> arguments, const CurlContext& context,
                      RequestFile& file);

}  // namespace seedbed::examples::files
