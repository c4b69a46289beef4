// The header fields of requests and replies. Names are compared without regard to case.
//
//   if (header_value(request.header(), "content-type").empty())
//     add_header(*request.mutable_header(), "Content-Type", "application/json");
#pragma once

#include <string>
#include <string_view>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples::files {

using Headers = google::protobuf::RepeatedPtrField<Header>;

// These are about the connection or the framing, so the client writes its own.
inline constexpr std::string_view kHeadersOfClient =
    "host content-length connection accept-encoding transfer-encoding expect keep-alive te "
    "proxy-connection upgrade http2-settings";

// True if `text` can be a method or the name of a header (RFC 9110, 5.6.2).
bool is_token(std::string_view text);

// `lower_name` has no capitals. Empty if there is no such header.
std::string_view header_value(const Headers& headers, std::string_view lower_name);
void add_header(Headers& headers, std::string_view name, std::string_view value);
// `lower_names` is separated by blanks.
void remove_headers(Headers& headers, std::string_view lower_names);

// The Content-Type in small letters, without its parameters.
std::string media_type(const Headers& headers);

// The value of an Authorization header for "user:password". If that has a {{variable}}, it cannot
// be encoded yet, and follows "Basic " as it is.
std::string basic_credentials(std::string_view user_and_password);

}  // namespace seedbed::examples::files
