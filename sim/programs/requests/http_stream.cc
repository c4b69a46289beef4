#include "sim/programs/requests/http_stream.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>

#include "sim/core/strings.h"
#include "sim/history/formats/gzip.h"
#include "sim/programs/requests/files/headers.h"

namespace seedbed::examples {
namespace stream_reading {
namespace {

using files::header_value;
using files::Headers;

constexpr size_t kMaxInflatedBytes = size_t{16} << 20;

// Removes a whole line from `rest`, and returns it without its end.
std::optional<std::string_view> take_line(std::string_view& rest) {
  const size_t end = rest.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  std::string_view line = rest.substr(0, end);
  rest.remove_prefix(end + 1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

// Also skips the empty lines before it (RFC 9112, 2.2).
std::string_view take_start_line(std::string_view& rest) {
  rest.remove_prefix(std::min(rest.find_first_not_of("\r\n"), rest.size()));
  return take_line(rest).value_or("");
}

// False unless the fields are well formed and complete.
bool take_fields(std::string_view& rest, Headers& headers) {
  while (const std::optional<std::string_view> line = take_line(rest)) {
    if (line->empty()) return true;
    if (line->find_first_of(" \t") == 0 && !headers.empty()) {
      headers.rbegin()->mutable_value()->append(" ").append(without_blanks(*line));
      continue;
    }
    const size_t colon = line->find(':');
    if (colon == std::string_view::npos || !files::is_token(line->substr(0, colon))) return false;
    files::add_header(headers, line->substr(0, colon), without_blanks(line->substr(colon + 1)));
  }
  return false;
}

std::optional<size_t> leading_number(std::string_view text, int base) {
  size_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

// These three append what has arrived of a body, and return true if that is all of it.
bool take_bytes(std::string_view& rest, size_t size, std::string& body) {
  const size_t present = std::min(size, rest.size());
  body += rest.substr(0, present);
  rest.remove_prefix(present);
  return present == size;
}

bool take_chunks(std::string_view& rest, std::string& body) {
  while (const std::optional<size_t> size = leading_number(take_line(rest).value_or(""), 16)) {
    if (Headers trailers; *size == 0) return take_fields(rest, trailers);
    if (!take_bytes(rest, *size, body) || take_line(rest) != "") return false;
  }
  return false;
}

// `unstated_size` applies if the headers say nothing (RFC 9112, 6.3).
bool take_body(std::string_view& rest, const Headers& headers, size_t unstated_size,
               std::string& body) {
  if (ascii_lower(header_value(headers, "transfer-encoding")).ends_with("chunked"))
    return take_chunks(rest, body);
  const std::string_view stated = header_value(headers, "content-length");
  const std::optional<size_t> size = stated.empty() ? unstated_size : leading_number(stated, 10);
  return size && take_bytes(rest, *size, body);
}

void decode_content(Reply& reply) {
  const std::string coding = ascii_lower(header_value(reply.header(), "content-encoding"));
  if (coding != "gzip" && coding != "x-gzip" && coding != "deflate") return;
  std::string plain = inflated_start(reply.body(), kMaxInflatedBytes);
  if (plain.empty()) return;
  reply.set_body(std::move(plain));
  files::remove_headers(*reply.mutable_header(), "content-encoding content-length");
}

std::optional<Request> take_request(std::string_view& rest) {
  const std::vector<std::string> words = split(take_start_line(rest), ' ');
  if (words.size() != 3 || !files::is_token(words[0]) || !words[2].starts_with("HTTP/1."))
    return std::nullopt;
  Request request;
  request.set_method(words[0]);
  request.set_target(words[1]);
  if (!take_fields(rest, *request.mutable_header()) ||
      !take_body(rest, request.header(), 0, *request.mutable_body()))
    return std::nullopt;
  request.set_host(std::string(header_value(request.header(), "host")));
  files::remove_headers(*request.mutable_header(), files::kHeadersOfClient);
  return request;
}

// Leaves `rest` empty if no further reply can follow.
void take_reply(std::string_view& rest, Request& request) {
  constexpr size_t kStatusOffset = std::string_view("HTTP/1.1 ").size();
  Reply reply;
  while (reply.status() < 200 && reply.status() != 101) {
    const std::string_view line = take_start_line(rest);
    const bool is_http = line.starts_with("HTTP/1.") && line.size() > kStatusOffset;
    const size_t status =
        is_http ? leading_number(line.substr(kStatusOffset, 3), 10).value_or(0) : 0;
    reply.Clear();
    if (status < 100 || !take_fields(rest, *reply.mutable_header())) {
      rest = {};
      return;
    }
    reply.set_status(static_cast<uint32_t>(status));
  }
  const bool is_tunnel =
      reply.status() == 101 || (request.method() == "CONNECT" && reply.status() < 300);
  const bool has_body =
      request.method() != "HEAD" && reply.status() != 204 && reply.status() != 304;
  if (is_tunnel ||
      (has_body && !take_body(rest, reply.header(), rest.size(), *reply.mutable_body())))
    rest = {};
  decode_content(reply);
  *request.mutable_recorded() = std::move(reply);
}

}  // namespace
}  // namespace stream_reading

std::vector<Request> requests_in(const HttpStreams& streams, std::vector<size_t>* offsets) {
  std::vector<Request> requests;
  HttpStreams rest = streams;
  while (true) {
    const size_t offset = streams.from_client.size() - rest.from_client.size();
    std::optional<Request> request = stream_reading::take_request(rest.from_client);
    if (!request) return requests;
    stream_reading::take_reply(rest.from_server, *request);
    requests.push_back(std::move(*request));
    if (offsets != nullptr) offsets->push_back(offset);
  }
}

}  // namespace seedbed::examples
