// The scripts of a JetBrains .http file. They are not run. Only the statements that set a variable
// to a part of the reply, or to a text, are understood:
//
//   const user = response.body.user;
//   client.global.set("auth", "Bearer " + user.token);
#pragma once

#include <string_view>

#include "sim/programs/requests/files/http_variables.h"

namespace seedbed::examples::files {

// If `has_reply`, the script handles the reply to the request that `file` has added last. A
// variable whose value is not understood becomes undefined.
void apply_script(std::string_view script, size_t line, bool has_reply, HttpVariables& variables,
                  RequestFile& file);

}  // namespace seedbed::examples::files
