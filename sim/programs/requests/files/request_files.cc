#include "sim/programs/requests/files/request_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/files/credentials.h"
#include "sim/programs/requests/files/curl_file.h"
#include "sim/programs/requests/files/destinations.h"
#include "sim/programs/requests/files/har_file.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/http_file.h"
#include "sim/programs/requests/files/placeholders.h"
#include "sim/programs/requests/files/reduction.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples {
namespace files {
namespace {

constexpr size_t kMaxRecordingBytes = size_t{128} << 20;
constexpr size_t kMaxWrittenBytes = size_t{4} << 20;

void read_any_format(RequestFile& file, const std::string& place) {
  std::string text;
  try {
    text = clean_text(bytes_of_file(file.path(), kMaxRecordingBytes));
  } catch (const ConfigError& error) {
    throw ConfigError(fmt::format("{}: {}", place, error.what()));
  }
  const std::string_view content = without_blanks(text);
  if (content.starts_with('{') && variable_length(content) == 0 && !content.starts_with("{{ "))
    return read_har_file(text, file);
  if (text.size() > kMaxWrittenBytes) file.refuse(0, "it is larger than 4 MiB, and no HAR file");
  if (contains(text, '\0')) file.refuse(0, "it is no text; unpack it if it is compressed");
  const std::string suffix = ascii_lower(file.path().extension().native());
  const bool is_of_editor = is_among(suffix, ".http .rest");
  const bool is_markdown = text.starts_with("```") || contains(text, "\n```");
  const bool has_editor_syntax =
      !is_markdown && !text.starts_with("#!") &&
      (has_http_file_line(text) || (is_of_editor && contains(text, "{{")));
  if (!has_editor_syntax && (contains(text, "curl ") || contains(text, "curl.exe "))) {
    read_curl_file(text, file);
  } else if (!is_markdown) {
    read_http_file(text, file);
  }
  if (is_markdown && file.requests.empty()) read_http_file(http_blocks_of_markdown(text), file);
  if (file.requests.empty() && file.shared.left_out.empty())
    file.refuse(0, "it has no request; expected a .http file, curl commands or a HAR file");
  for (WrittenRequest& written : file.requests) turn_placeholders_into_variables(written);
}

// A URL that is all a part of an earlier reply, such as its Location, leads to the same service.
std::string url_with_host(const std::string& url,
                          const std::map<std::string, std::string>& origins) {
  const auto origin = origins.find(url.substr(0, variable_length(url)));
  return origin == origins.end() ? url : origin->second + url;
}

constexpr std::string_view kNoPortsTell = "no `ports` tell which service is meant";

bool may_be_service(const std::string& host) {
  return host.empty() || host.starts_with("{{") || is_local_host(before(host, ":"));
}

std::string sentence_on_host(const RequestFile& file, const std::string& host,
                             const std::vector<std::string>& places) {
  const bool is_one = places.size() == 1;
  return fmt::format("{} to {} {} left out, because {} ({})",
                     is_one ? "a request" : fmt::format("{} requests", places.size()),
                     host.empty() ? "a path without a host" : host, is_one ? "is" : "are",
                     may_be_service(host) ? kNoPortsTell : "that is none of the services",
                     file.is_recording ? file.name() : join_first(places, 3));
}

// A page may ask dozens of other hosts, which then share a sentence.
void note_outside_hosts(RequestFile& file,
                        const std::map<std::string, std::vector<std::string>>& places_by_host) {
  constexpr size_t kMaxSentences = 5;
  constexpr size_t kMaxNamedHosts = 100;
  std::vector<std::string> hosts;
  for (const auto& [host, places] : places_by_host) {
    if (may_be_service(host))
      file.shared.unsent.push_back(unsent_request(places.front(), kNoPortsTell));
    if (places_by_host.size() <= kMaxSentences) {
      file.shared.left_out.push_back(sentence_on_host(file, host, places));
    } else {
      hosts.push_back(fmt::format("{} ({})", host, places.size()));
    }
  }
  if (hosts.empty()) return;
  file.shared.left_out.push_back(fmt::format(
      "the requests of {} to these hosts are left out, because they match no service: {}",
      file.name(), join_first(hosts, kMaxNamedHosts)));
}

std::vector<Request> requests_to_services(RequestFile& file, const Destinations& destinations) {
  std::vector<Request> requests;
  std::map<std::string, std::vector<std::string>> outside;  // places, by host
  std::map<std::string, std::string> origins;               // by captured variable
  for (auto& [line, url, request] : file.requests) {
    request.set_place(fmt::format("{}{}{}", file.name(), file.is_recording ? '#' : ':', line));
    if (const auto host = destinations.address(url_with_host(url, origins), request)) {
      outside[*host].push_back(request.place());
      continue;
    }
    for (const Capture& capture : request.capture()) {
      origins[variable(capture.variable())] =
          fmt::format("http{}://{}:{}", request.tls() ? "s" : "", request.role(), request.port());
    }
    requests.push_back(std::move(request));
  }
  note_outside_hosts(file, outside);
  return requests;
}

// Scripts often keep a reply only to print it.
void remove_unused_captures(std::vector<Request>& requests) {
  std::set<std::string> used;
  const auto note_uses = [&](std::string_view text) {
    for (size_t at = 0; (at = text.find("{{", at)) != std::string_view::npos; ++at)
      used.emplace(text.substr(at, variable_length(text.substr(at))));
  };
  for (const Request& request : requests) {
    note_uses(request.target());
    note_uses(request.body());
    for (const Header& header : request.header()) note_uses(header.value());
  }
  const auto is_unused = [&](const Capture& one) {
    return !used.contains(variable(one.variable()));
  };
  for (Request& request : requests) {
    auto& captures = *request.mutable_capture();
    captures.erase(std::remove_if(captures.begin(), captures.end(), is_unused), captures.end());
  }
}

}  // namespace
}  // namespace files

void read_request_files(Scenario& scenario, const RequestSources& sources) {
  Examples& examples = mutable_examples_of(scenario);
  if (examples.file().empty()) return;
  const files::Destinations destinations(scenario, sources.ports);
  files::SharedReading shared{.made_up_secrets = sources.made_up_secrets};
  std::vector<Request> requests;
  for (const std::string& name : examples.file()) {
    files::RequestFile file(sources.folder, name, shared);
    files::read_any_format(file, sources.place);
    std::vector<Request> own = files::requests_to_services(file, destinations);
    if (file.is_recording) files::reduce_recording(own, name, shared.left_out);
    std::ranges::move(own, std::back_inserter(requests));
    if (requests.size() > files::kMaxRequests) {
      file.refuse(
          0,
          fmt::format("with it there are {} {}requests, and a scenario takes {}. Keep "
                      "those of one feature, and give the others a scenario of their own",
                      requests.size(), file.is_recording ? "different " : "", files::kMaxRequests));
    }
  }
  files::remove_unused_captures(requests);
  files::protect_credentials(requests, shared, sources.place);
  examples.clear_file();
  for (Request& request : requests) *examples.add_request() = std::move(request);
  for (std::string& sentence : shared.left_out) examples.add_left_out(std::move(sentence));
  examples.mutable_unsent()->Add(shared.unsent.begin(), shared.unsent.end());
}

}  // namespace seedbed::examples
