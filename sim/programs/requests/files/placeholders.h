// The blanks that the reader of a README is to fill in become variables.
//
//   /users/:id  /users/{id}  /users/<id>  /users/$ID  /users/${ID}   // all are /users/{{id}}
#pragma once

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Changes the URL, the values of headers, and whole values in a body of JSON or a form.
void turn_placeholders_into_variables(WrittenRequest& written);

}  // namespace seedbed::examples::files
