// The HTTP Archives (HAR 1.2) that Chrome, Firefox and Safari save.
#pragma once

#include <string_view>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Adds the entries of `text` in the order in which they began, with their replies. Leaves out
// static files, preflights, WebSockets and streams of events. Throws ConfigError.
void read_har_file(std::string_view text, RequestFile& file);

}  // namespace seedbed::examples::files
