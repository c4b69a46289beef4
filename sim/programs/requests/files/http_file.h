// The .http and .rest files of VS Code's REST Client and of JetBrains' HTTP Client.
//
//   @host = http://localhost:8000
//   # @name login
//   POST {{host}}/login
//   ###
//   GET {{host}}/orders
//   Authorization: Bearer {{login.response.body.$.token}}
#pragma once

#include <string>
#include <string_view>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// True if a line of `text` is a method with a URL, or defines a variable.
bool has_http_file_line(std::string_view text);

// The parts of a Markdown text from each request or definition up to the next fence. All lines keep
// their numbers. Beside curl commands, such lines are headings, unless their fence says `http`.
std::string http_blocks_of_markdown(std::string_view text, bool has_curl_commands);

// Adds the requests of `text` to `file`. Throws ConfigError.
void read_http_file(std::string_view text, RequestFile& file);

}  // namespace seedbed::examples::files
