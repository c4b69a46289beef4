// Descriptions in OpenAPI 2 and 3, as YAML or JSON. Each operation becomes one request, and they
// are ordered so that an id exists before it is used.
#pragma once

#include <string_view>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Adds the requests of `text` to `file`. Throws ConfigError.
void read_openapi_file(std::string_view text, RequestFile& file);

}  // namespace seedbed::examples::files
