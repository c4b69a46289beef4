#include "sim/programs/requests/files/recording.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/check/payload.h"
#include "sim/core/arena/arena.h"
#include "sim/core/check.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/files/reduction.h"
#include "sim/programs/requests/files/request_file.h"
#include "sim/programs/requests/http_stream.h"
#include "sim/run/assignment.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/run.h"
#include "sim/world/connection.pb.h"

namespace seedbed::examples {
namespace files {
namespace {

constexpr size_t kMaxRecordedBytes = size_t{256} << 20;
constexpr int kTimeForTestsMs = 3'600'000;
constexpr int kQuietMs = 15'000;  // before the tests, as in other runs of a Compose file

// One direction of a connection.
struct RecordedStream {
  // Returns how many bytes are new. A retransmission may overlap the known ones.
  size_t add(const connection::Segment& segment, EventIndex event) {
    if (bytes.empty()) first_sequence = segment.sequence();
    const uint64_t known = first_sequence + bytes.size() - segment.sequence();
    if (known >= segment.payload().size()) return 0;
    events[bytes.size()] = event;
    bytes.append(segment.payload(), known);
    return segment.payload().size() - known;
  }

  uint64_t first_sequence = 0;
  std::string bytes;
  std::map<size_t, EventIndex> events;  // that sent the bytes from each offset on
};

struct RecordedConnection {
  std::string role;
  uint32_t port = 0;
  RecordedStream from_client;
  RecordedStream from_server;
};

class TestTraffic final : public EventSink {
 public:
  explicit TestTraffic(const Scenario& scenario)
      : data_(scenario.data),
        options_(dynamic_cast<const servers::wire::Options&>(*scenario.options)) {}

  EventKinds interests() const override { return EventKinds(EventKind::kSend); }

  void on_event(const TraceEvent& event) override {
    const auto* const segment = payload_as<connection::Segment>(event);
    if (segment == nullptr || segment->payload().empty() || bytes_ > kMaxRecordedBytes) return;
    const bool is_request = segment->from_opener();
    const NodeId client = is_request ? event.node : event.peer;
    const run::Role* const opener = role_of(data_, client);
    const run::Role* const server = role_of(data_, is_request ? event.peer : event.node);
    if (opener == nullptr || server == nullptr || server->client() ||
        std::ranges::count(options_.test_role(), opener->name()) == 0 ||
        std::ranges::count(options_.examples().outside_role(), server->name()) > 0)
      return;
    const RunArena::Outside outside;
    RecordedConnection& connection = connections_[{client, segment->connection()}];
    connection.role = server->name();
    connection.port = is_request ? segment->to_port() : segment->from_port();
    bytes_ +=
        (is_request ? connection.from_client : connection.from_server).add(*segment, event.index);
  }

  bool is_complete() const { return bytes_ <= kMaxRecordedBytes; }

  // In the order in which they began.
  std::vector<Request> requests() const {
    std::multimap<EventIndex, Request> by_event;
    for (const auto& [id, connection] : connections_) {
      std::vector<size_t> offsets;
      std::vector<Request> own = requests_in({.from_client = connection.from_client.bytes,
                                              .from_server = connection.from_server.bytes},
                                             &offsets);
      for (size_t i = 0; i < own.size(); ++i) {
        own[i].set_role(connection.role);
        own[i].set_port(connection.port);
        if (!own[i].has_recorded()) own[i].mutable_recorded()->set_body("the tests got no reply");
        const auto next = connection.from_client.events.upper_bound(offsets[i]);
        by_event.emplace(std::prev(next)->second, std::move(own[i]));
      }
    }
    std::vector<Request> all;
    for (auto& [event, request] : by_event) {
      request.set_place(fmt::format("tests#{}", all.size() + 1));
      if (!is_stream_or_preflight(request)) all.push_back(std::move(request));
    }
    return all;
  }

 private:
  const run::Scenario& data_;
  const servers::wire::Options& options_;
  std::map<std::pair<NodeId, uint64_t>, RecordedConnection> connections_;
  size_t bytes_ = 0;
};

// The only ordinary turn would be due after the faults have ended, so each client has just its
// final one, and the run ends with that.
Scenario scenario_of_one_turn(const Scenario& resolved) {
  Scenario once = deep_copy(resolved);
  run::Scenario& data = once.data;
  servers::wire::Options& options = *programs::options_of_servers(once);
  for (run::Role& role : *data.mutable_role()) {
    if (std::ranges::count(options.test_role(), role.name()) > 0) role.set_count(1);
  }
  options.mutable_supervision()->clear_stall_percent();
  data.clear_faults();
  data.mutable_faults()->set_after_setup(true);
  data.mutable_faults()->set_begin_ms(0);
  data.mutable_faults()->set_end_ms(1);
  if (data.setup().empty()) data.add_setup("true");  // so that there is a set-up phase
  data.clear_workload();
  data.mutable_workload()->set_operations(1);
  data.mutable_workload()->set_final_operations(1);
  data.mutable_workload()->mutable_think_ms()->set_min(kQuietMs);
  data.mutable_workload()->mutable_think_ms()->set_max(kQuietMs);
  run::Limits& limits = *data.mutable_limits();
  limits.clear_look_again_ms();
  limits.set_progress_ms(2 * kQuietMs);
  limits.set_finish_ms(kTimeForTestsMs);
  limits.set_settle_ms(0);
  return once;
}

}  // namespace
}  // namespace files

Scenario with_requests_of_tests(const Scenario& resolved, uint64_t seed) {
  CHECK(examples_of(resolved) != nullptr);
  const Scenario once = files::scenario_of_one_turn(resolved);
  files::TestTraffic traffic(once);
  const run::Script no_faults;
  const RunResult result = Runner().run(once, seed, {.watchers = {&traffic}, .script = &no_faults});
  std::vector<Request> requests = traffic.requests();
  const bool has_passed = result.verdict == Verdict::kPass;
  if (requests.empty()) {
    throw ConfigError(fmt::format(
        "{}: the tests sent no plain HTTP/1 request to a service, so there are no examples. {}",
        resolved.name,
        has_passed ? "Tests that call the application in their own process, or through TLS or "
                     "HTTP/2, cannot be recorded: name a file in `requests`"
                   : "Their run without faults did not pass: " + result.reason));
  }
  std::vector<std::string> left_out;
  files::reduce_recording(requests, "the tests", left_out);

  Scenario copy = deep_copy(resolved);
  Examples& examples = mutable_examples_of(copy);
  examples.clear_from_tests();
  if (!traffic.is_complete()) {
    *examples.add_unsent() =
        files::unsent_request("the later tests", "a recording ends after 256 MiB of traffic");
  }
  for (Request& request : requests) *examples.add_request() = std::move(request);
  for (std::string& sentence : left_out) examples.add_left_out(std::move(sentence));
  if (static_cast<size_t>(examples.request_size()) > files::kMaxRequests) {
    throw ConfigError(fmt::format(
        "{}: the tests make {} different requests, and a scenario takes {}. Let `tests` run only "
        "those of one feature",
        resolved.name, examples.request_size(), files::kMaxRequests));
  }
  return copy;
}

}  // namespace seedbed::examples
