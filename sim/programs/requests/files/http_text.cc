#include "sim/programs/requests/files/http_text.h"

#include <fmt/format.h>

#include "sim/history/formats/utf8.h"
#include "sim/programs/requests/files/destinations.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples {

std::string as_http_file(const Examples& examples) {
  std::string text;
  for (int i = 0; i < examples.request_size(); ++i) {
    const Request& request = examples.request(i);
    text += fmt::format("### {}\n", request.place());
    if (!request.capture().empty()) text += fmt::format("# @name request{}\n", i + 1);
    if (!request.follows_redirects()) text += "# @no-redirect\n";
    const std::string own = fmt::format("{}:{}", request.role(), request.port());
    const bool is_local = files::is_local_host(files::before(request.host(), ":"));
    // A target that is all a variable has its own slash.
    text += fmt::format("{} http{}://{}{}\n", request.method(), request.tls() ? "s" : "",
                        is_local ? request.host() : own, request.target());
    if (!is_local && request.host() != own) text += fmt::format("Host: {}\n", request.host());
    for (const Header& header : request.header())
      text += fmt::format("{}: {}\n", header.name(), header.value());
    if (!is_utf8(request.body())) text += "# The body is no text, and is left out.\n";
    if (!request.body().empty() && is_utf8(request.body())) text += "\n" + request.body() + "\n";
    text += "\n";
    // Any other variable is found again by its name.
    for (const Capture& capture : request.capture()) {
      const std::string& selection = capture.selection();
      if (selection.starts_with('$') || selection.starts_with("header:")) {
        text += fmt::format("@{} = {{{{request{}.response.{}}}}}\n", capture.variable(), i + 1,
                            selection.starts_with('$')
                                ? "body." + selection
                                : "headers." + std::string(files::after(selection, ":")));
      }
    }
  }
  return text;
}

}  // namespace seedbed::examples
