// The blanks that the reader of a README is to fill in become variables.
//
//   /users/:id  /users/{id}  /users/<id>  /users/$ID  /users/${ID}   // all are /users/{{id}}
#pragma once

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Changes the URL and the values of headers. In a body of JSON or a form, it changes the whole
// values that are named like an id or a token, since a service may accept any text for those.
void turn_placeholders_into_variables(WrittenRequest& written);

// The body with a variable for every whole value that looks like a placeholder. That is tried if
// the service refuses the text as it is written.
std::string body_without_placeholders(const Request& request);

}  // namespace seedbed::examples::files
