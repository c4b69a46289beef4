#include "sim/play/listed_requests.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "sim/history/printable.h"
#include "sim/play/actions.h"
#include "sim/report/sections.h"
#include "sim/run/plan/requests.h"
#include "sim/run/simulation.h"

namespace seedbed::play {
namespace {

// The first `invoke` after each probe by which the client says that it follows the script.
std::vector<const StoredEvent*> invocations_of(const PlayedRun& run, NodeId client) {
  std::vector<const StoredEvent*> invocations;
  bool is_announced = false;
  for (const StoredEvent& event : run.input().events) {
    if (event.node != client) continue;
    if (event.kind == EventKind::kReached && event.id == kRequestOfScript.hash())
      is_announced = true;
    if (event.kind == EventKind::kInvoke && std::exchange(is_announced, false))
      invocations.push_back(&event);
  }
  return invocations;
}

Json request_json(const PlayedRun& run, const run::Request& line, const StoredEvent* invocation) {
  const StoredEvent* const answer =
      invocation == nullptr ? nullptr
                            : first_event_about(run.input(), EventKind::kReturn, invocation->id);
  return {{"id", line.id()},
          {"client", line.client()},
          {"server", line.server()},
          {"text", printable(invocation == nullptr ? line.function() + " " + line.subject()
                                                   : std::string(invocation->caption))},
          {"time_us", page_microseconds(kStart + duration_from_words(line.at()).value())},
          {"sent_event", invocation == nullptr ? 0 : number(invocation->index)},
          {"answer_event", answer == nullptr ? 0 : number(answer->index)},
          {"outcome", answer == nullptr ? "" : to_string(outcome_from(answer->value))},
          {"answer", answer == nullptr ? "" : printable(answer->caption)}};
}

// Operations in words give only the number of the accounts that they read.
std::string text_of_choice(const RequestChoice& choice) {
  const Operation& operation = choice.operation;
  return operation.function == kReadAll ? fmt::format("{}({})", kReadAll, choice.subject)
                                        : to_string(operation);
}

Json accounts_of(const Operation& operation) {
  Json list = Json::array();
  const bool is_transfer = operation.function == kTransfer;
  for (const std::string& account :
       is_transfer ? std::vector{operation.key, operation.argument} : operation.accounts)
    list.push_back(printable(account));
  return list;
}

}  // namespace

Json listed_requests(const PlayedRun& run) {
  const run::Script& script = run.wanted().script;
  Json list = Json::array();
  if (script.request().empty()) return list;
  for (const NodeId client : make_setup(run.wanted().scenario, &script).clients) {
    const auto lines = requests_of(script, node_name(run.input(), client));
    std::vector<const StoredEvent*> invocations = invocations_of(run, client);
    invocations.resize(lines.size());
    for (size_t i = 0; i < lines.size(); ++i)
      list.push_back(request_json(run, *lines[i], invocations[i]));
  }
  return list;
}

Json offered_requests(const PlayedRun& run) {
  const Reproducer& wanted = run.wanted();
  Json list = Json::array();
  for (const RequestChoice& choice :
       request_choices(wanted.scenario, make_setup(wanted.scenario),
                       {.seed = wanted.seed, .id = next_request_id(wanted.script)})) {
    Json servers = Json::array();
    for (const NodeId server : choice.servers) servers.push_back(node_name(run.input(), server));
    list.push_back({{"function", choice.operation.function},
                    {"subject", choice.subject},
                    {"text", printable(text_of_choice(choice))},
                    {"accounts", accounts_of(choice.operation)},
                    {"servers", std::move(servers)}});
  }
  return list;
}

}  // namespace seedbed::play
