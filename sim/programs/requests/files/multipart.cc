#include "sim/programs/requests/files/multipart.h"

#include <fmt/format.h>

#include "sim/programs/requests/files/headers.h"

namespace seedbed::examples::files {

void set_multipart_body(std::span<const FormPart> parts, Request& request) {
  constexpr std::string_view kBoundary = "------------------------seedbed0form0part";
  std::string body;
  for (const FormPart& part : parts) {
    body +=
        fmt::format("--{}\r\nContent-Disposition: form-data; name=\"{}\"", kBoundary, part.name);
    if (!part.file_name.empty()) body += fmt::format("; filename=\"{}\"", part.file_name);
    if (!part.type.empty()) body += "\r\nContent-Type: " + part.type;
    body += fmt::format("\r\n\r\n{}\r\n", part.content);
  }
  request.set_body(fmt::format("{}--{}--\r\n", body, kBoundary));
  remove_headers(*request.mutable_header(), "content-type");
  add_header(*request.mutable_header(), "Content-Type",
             fmt::format("multipart/form-data; boundary={}", kBoundary));
}

}  // namespace seedbed::examples::files
