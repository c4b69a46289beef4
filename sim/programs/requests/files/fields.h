// The named values in the parts of a request or a reply, as they are written there.
//
//   fields_of_body(R"({"user": {"name": "ann"}, "age": 7})", headers)   // name=ann, age=7
//
// The results are views of the arguments. No function fails: a malformed text has fewer fields.
#pragma once

#include <string_view>
#include <vector>

#include "sim/programs/requests/files/headers.h"

namespace seedbed::examples::files {

struct NamedValue {
  std::string_view name;
  std::string_view value;  // with its escapes, and without its quotes
};
using NamedValues = std::vector<NamedValue>;

// Of the query.
NamedValues fields_of_target(std::string_view target);
// Of JSON, a form, a multipart form, the inputs of HTML, or the elements of XML.
NamedValues fields_of_body(std::string_view body, const Headers& headers);
// Of the headers Cookie and Set-Cookie.
NamedValues cookies_in(const Headers& headers);
// The values of Authorization without their scheme, and those of headers such as X-Api-Key.
NamedValues credentials_in(const Headers& headers);

// True for a name such as "password", "accessToken", "user[password]" or "X-Api-Key".
bool is_name_of_credential(std::string_view name);

}  // namespace seedbed::examples::files
