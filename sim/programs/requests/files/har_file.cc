#include "sim/programs/requests/files/har_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>

#include "sim/core/codes.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/json_text.h"
#include "sim/programs/requests/files/multipart.h"
#include "sim/programs/requests/files/reduction.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

std::string text_member(const Json& object, const std::string& key) {
  return text_of_value(member_of(object, key));
}

const Json::array_t& list_member(const Json& object, const std::string& key) {
  static const Json::array_t none;
  const Json& list = member_of(object, key);
  return list.is_array() ? list.get_ref<const Json::array_t&>() : none;
}

// The names of HTTP/2's pseudo-headers are no tokens. Firefox joins repeated headers by line ends.
Headers headers_of_message(const Json& message) {
  Headers headers;
  for (const Json& header : list_member(message, "headers")) {
    const std::string name = text_member(header, "name");
    if (!is_token(name)) continue;
    for (const std::string& value : split_words(text_member(header, "value"), "\r\n"))
      add_header(headers, name, value);
  }
  return headers;
}

std::vector<std::string> cookies_of_message(const Json& message) {
  std::vector<std::string> cookies;
  for (const Json& cookie : list_member(message, "cookies"))
    cookies.push_back(text_member(cookie, "name") + "=" + text_member(cookie, "value"));
  return cookies;
}

// HTTP/2 has a header for each cookie, and HTTP/1 allows only one.
void join_cookie_headers(const Json& message, Headers& headers) {
  std::vector<std::string> cookies;
  for (const Header& header : headers) {
    if (ascii_lower(header.name()) == "cookie") cookies.push_back(header.value());
  }
  if (cookies.size() == 1) return;
  if (cookies.empty()) cookies = cookies_of_message(message);
  remove_headers(headers, "cookie");
  if (!cookies.empty()) add_header(headers, "Cookie", join_with(cookies, "; "));
}

std::string text_of_content(const Json& content) {
  const std::string text = text_member(content, "text");
  return text_member(content, "encoding") == "base64" ? from_base64(text) : text;
}

// Chrome leaves the parameters of a form encoded, and Firefox decodes them.
std::string encoded_parameter(const std::string& text) {
  const bool is_encoded = percent_decoded(text) != text && encoded_target(text) == text &&
                          text.find_first_of("&=") == std::string::npos;
  return is_encoded ? text : encoded_component(text);
}

void set_posted_body(const Json& posted, Request& request) {
  const std::string type = text_member(posted, "mimeType");
  if (header_value(request.header(), "content-type").empty() && !type.empty())
    add_header(*request.mutable_header(), "Content-Type", type);
  request.set_body(text_of_content(posted));
  if (!request.body().empty() || list_member(posted, "params").empty()) return;
  std::vector<FormPart> parts;
  std::vector<std::string> fields;
  for (const Json& parameter : list_member(posted, "params")) {
    parts.push_back({.name = text_member(parameter, "name"),
                     .content = text_member(parameter, "value"),
                     .file_name = text_member(parameter, "fileName"),
                     .type = text_member(parameter, "contentType")});
    fields.push_back(encoded_parameter(parts.back().name) + "=" +
                     encoded_parameter(parts.back().content));
  }
  if (media_type(request.header()).starts_with("multipart/"))
    return set_multipart_body(parts, request);
  request.set_body(join_with(fields, "&"));
}

Reply reply_of_entry(const Json& entry) {
  const Json& response = member_of(entry, "response");
  const std::string status = text_member(response, "status");
  Reply reply;
  if (status.size() != 3 || !is_number(status)) {
    const std::string error = text_member(response, "_error");
    reply.set_body(error.empty() ? "the browser got no reply" : error);
    return reply;
  }
  reply.set_status(static_cast<uint32_t>(std::stoul(status)));
  Headers& headers = *reply.mutable_header() = headers_of_message(response);
  remove_headers(headers, "content-encoding content-length transfer-encoding");
  if (header_value(headers, "set-cookie").empty()) {
    for (const std::string& cookie : cookies_of_message(response))
      add_header(headers, "Set-Cookie", cookie);
  }
  const Json& content = member_of(response, "content");
  if (const std::string type = text_member(content, "mimeType");
      media_type(headers).empty() && !type.empty() && type != "x-unknown")
    add_header(headers, "Content-Type", type);
  reply.set_body(text_of_content(content));
  return reply;
}

// Insomnia has the parameters only in their list.
std::string url_of(const Json& request) {
  std::string url = text_member(request, "url");
  if (contains(url, '?')) return url;
  for (const Json& pair : list_member(request, "queryString")) {
    url += fmt::format("{}{}={}", contains(url, '?') ? '&' : '?',
                       encoded_parameter(text_member(pair, "name")),
                       encoded_parameter(text_member(pair, "value")));
  }
  return url;
}

// Of a time of ISO 8601, since 1970. 0 for any other text.
double seconds_of(const std::string& time) {
  tm parts{};
  const char* const fraction = strptime(time.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (fraction == nullptr) return 0;
  char* zone = nullptr;
  tm offset{};
  const double rest = std::strtod(fraction - 1, &zone) - parts.tm_sec % 10;
  strptime(zone, "%z", &offset);
  return static_cast<double>(timegm(&parts) - offset.tm_gmtoff) + rest;
}

Request request_of_entry(const Json& entry) {
  const Json& written = member_of(entry, "request");
  Request request;
  request.set_method(text_member(written, "method"));
  *request.mutable_header() = headers_of_message(written);
  join_cookie_headers(written, *request.mutable_header());
  // These refer to the browser's cache, which the client does not have.
  if (request.method() == "GET")
    remove_headers(*request.mutable_header(), "if-none-match if-modified-since");
  set_posted_body(member_of(written, "postData"), request);
  *request.mutable_recorded() = reply_of_entry(entry);
  return request;
}

// Chrome and Safari record why the page has asked. Of Firefox, only the headers tell, and
// of a cached or failed entry sometimes only the URL.
bool is_for_browser(const Json& entry, std::string_view url, const Request& request) {
  constexpr std::string_view kResourceTypes =
      "stylesheet image media font script manifest texttrack websocket eventsource preflight";
  constexpr std::string_view kDestinations =
      "style image audio video font script manifest track worker serviceworker websocket";
  if (is_among(ascii_lower(text_member(entry, "_resourceType")), kResourceTypes) ||
      is_among(header_value(request.header(), "sec-fetch-dest"), kDestinations) ||
      is_stream_or_preflight(request))
    return true;
  const std::string type = media_type(request.recorded().header());
  const bool is_asset = is_among(after_last(before(url, "?#"), "."),
                                 "js mjs css map ico png jpg jpeg gif svg webp woff woff2");
  return request.method() == "GET" &&
         (is_asset || is_among(before(type, "/"), "image font audio video") ||
          contains(type, "javascript") || contains(type, "font") ||
          is_among(type, "text/css application/wasm application/manifest+json"));
}

}  // namespace

void read_har_file(std::string_view text, RequestFile& file) {
  const Json document = parsed_json(text, file);
  if (!member_of(member_of(document, "log"), "entries").is_array())
    file.refuse(1, "this JSON is no HAR file, because it has no list `log.entries`");
  file.is_recording = true;
  const Json::array_t& entries = list_member(member_of(document, "log"), "entries");
  std::vector<std::pair<double, size_t>> order;
  for (const Json& entry : entries)
    order.emplace_back(seconds_of(text_member(entry, "startedDateTime")), order.size());
  std::ranges::sort(order);
  size_t for_browser = 0;
  for (const auto& [time, index] : order) {
    WrittenRequest written{.line = index + 1,
                           .url = url_of(member_of(entries[index], "request")),
                           .request = request_of_entry(entries[index])};
    if (written.url.empty() || !is_token(written.request.method()))
      file.refuse(0, fmt::format("entry {} has no request with a method and a URL", index + 1));
    if (!ascii_lower(before(written.url, ":")).starts_with("http") ||
        is_for_browser(entries[index], written.url, written.request)) {
      ++for_browser;
    } else {
      file.add(std::move(written));
    }
  }
  if (for_browser == 0) return;
  file.shared.left_out.push_back(
      fmt::format("{} of the entries of {} {} left out: static files, preflights or streams",
                  for_browser, file.name(), for_browser == 1 ? "is" : "are"));
}

}  // namespace seedbed::examples::files
