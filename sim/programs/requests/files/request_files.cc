#include "sim/programs/requests/files/request_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/os/process/command.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/files/credentials.h"
#include "sim/programs/requests/files/destinations.h"
#include "sim/programs/requests/files/reduction.h"
#include "sim/programs/requests/files/runner_session.h"
#include "sim/programs/requests/files/texts.h"
#include "sim/programs/requests/search/trial_runner.h"
#include "sim/run/draw.h"

namespace seedbed::examples {
namespace files {
namespace {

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
void note_outside_hosts(RequestFile& file, const OutsidePlaces& places_by_host) {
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
  OutsidePlaces outside;
  std::map<std::string, std::string> origins;  // by captured variable
  for (auto& [line, url, request, obstacle] : file.requests) {
    request.set_place(file.place_of(line));
    if (const auto host = destinations.address(url_with_host(url, origins), request)) {
      outside[*host].push_back(request.place());
      continue;
    }
    if (!obstacle.empty()) {
      file.leave_out(line, obstacle);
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

void require_few_requests(size_t count, const RequestFile& file) {
  if (count <= kMaxRequests) return;
  file.refuse(0, fmt::format("with it there are {} {}requests, and a scenario takes {}. Keep "
                             "those of one feature, and give the others a scenario of their own",
                             count, file.is_recording ? "different " : "", kMaxRequests));
}

struct NamedFile {
  RequestFile file;
  const FileRunner* runner = nullptr;
  std::string text = {};               // only with a runner
  std::vector<Request> requests = {};  // only without one
};

std::vector<NamedFile> read_all_files(const Scenario& scenario, const RequestSources& sources,
                                      SharedReading& shared) {
  const Destinations destinations(scenario, sources.ports);
  std::vector<NamedFile> all;
  size_t count = 0;
  for (const std::string& name : examples_of(scenario)->file()) {
    add_public_text(name);  // also if a variable has given it
    auto& [file, runner, text, requests] =
        all.emplace_back(NamedFile{{sources.folder, name, shared}});
    text = text_of_request_file(file, sources.place);
    runner = runner_of(file.path(), text);
    if (runner != nullptr) continue;
    read_built_in_format(std::exchange(text, ""), file);
    requests = requests_to_services(file, destinations);
    if (file.is_recording) reduce_recording(requests, name, shared.left_out);
    require_few_requests(count += requests.size(), file);
  }
  return all;
}

void add_notes(const SharedReading& shared, Examples& examples) {
  for (const std::string& sentence : shared.left_out) examples.add_left_out(sentence);
  examples.mutable_unsent()->Add(shared.unsent.begin(), shared.unsent.end());
}

}  // namespace
}  // namespace files

bool needs_recording(const Scenario& scenario, const RequestSources& sources) {
  files::SharedReading shared;
  bool has_runner = false;
  for (const std::string& name : examples_of(scenario)->file()) {
    add_public_text(name);
    const files::RequestFile file(sources.folder, name, shared);
    const auto* const runner =
        files::runner_of(file.path(), text_of_request_file(file, sources.place));
    if (runner == nullptr) continue;
    has_runner = true;
    if (complaint_about({.line = runner->program}).empty()) continue;
    file.refuse(0, fmt::format("it is {}, which `{}` runs. Install that with `{}`", runner->format,
                               runner->program, runner->installation));
  }
  return has_runner;
}

TrialResult record_request_files(const Scenario& scenario, const RequestSources& sources,
                                 const Scenario& completed) {
  files::SharedReading read{.made_up_secrets = sources.made_up_secrets};
  const std::vector<files::NamedFile> all = files::read_all_files(scenario, sources, read);
  const files::Destinations destinations(scenario, sources.ports);
  // Nothing outside of a run may keep memory that the run has allocated.
  const auto send_all = [&](ExampleChannel& channel, TrialResult& result) {
    Examples& recording = *result.mutable_recording();
    files::SharedReading shared{.made_up_secrets = sources.made_up_secrets};
    files::RunnerSession session(channel, destinations, recording);
    try {
      for (const auto& [named, runner, text, requests] : all) {
        for (const Request& request : requests) session.send(request, shared);
        if (runner == nullptr) continue;
        files::RequestFile file(named.folder(), named.name(), shared);
        files::note_outside_hosts(file, session.run(file, *runner, text));
      }
    } catch (const ConfigError& error) {
      return result.set_refusal(error.what());
    }
    session.finish();
    files::add_notes(shared, recording);
    result.set_has_recorded_all(true);
  };
  StackPool stacks;
  TrialResult result =
      TrialRunner(resolve(example_scenario_of(completed), 1), 1, stacks).record(send_all);
  Examples& recording = *result.mutable_recording();
  if (!result.has_recorded_all()) {
    files::SharedReading shared;
    files::RequestFile(sources.folder, all.back().file.name(), shared)
        .leave_out(0, "the run that records the requests has ended early: " + result.reason());
    files::add_notes(shared, recording);
    for (Request& request : *recording.mutable_request()) {
      if (request.place().empty()) request.set_place(all.back().file.name());
    }
  }
  return result;
}

bool read_request_files(Scenario& scenario, const RequestSources& sources,
                        const Examples* recording) {
  Examples& examples = mutable_examples_of(scenario);
  if (examples.file().empty()) return true;
  files::SharedReading shared{.made_up_secrets = sources.made_up_secrets};
  std::vector<files::NamedFile> all = files::read_all_files(scenario, sources, shared);
  std::vector<Request> requests;
  for (files::NamedFile& one : all) {
    std::ranges::move(one.requests, std::back_inserter(requests));
    if (one.runner != nullptr && recording == nullptr)
      one.file.leave_out(0, "the file was not run");
  }
  if (recording != nullptr) {
    requests.assign(recording->request().begin(), recording->request().end());
    files::require_few_requests(requests.size(), all.back().file);
    examples.mutable_left_out()->MergeFrom(recording->left_out());
    examples.mutable_unsent()->MergeFrom(recording->unsent());
  }
  files::remove_unused_captures(requests);
  files::protect_credentials(requests, shared, sources.place);
  examples.clear_file();
  for (Request& request : requests) *examples.add_request() = std::move(request);
  files::add_notes(shared, examples);
  return recording != nullptr || std::ranges::none_of(all, &files::NamedFile::runner);
}

}  // namespace seedbed::examples
