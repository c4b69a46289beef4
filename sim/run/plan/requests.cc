#include "sim/run/plan/requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/join.h"
#include "sim/run/defaults.h"
#include "sim/run/script.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// Enough to meet the rarest function of a workload with each of a few keys.
constexpr uint64_t kDrawnOperations = 600;
constexpr size_t kChoicesOfAFunction = 24;

std::string subject_of_operation(const Operation& operation) {
  if (!operation.key.empty()) return operation.key;
  return operation.accounts.empty() ? to_string(operation) : join_with(operation.accounts, ",");
}

}  // namespace

std::vector<RequestChoice> request_choices(const Scenario& resolved, const Setup& setup,
                                           RequestOfRun request) {
  const ProtocolSpec& protocol = *resolved.protocol;
  const run::Workload& declared = resolved.data.workload();
  if (!protocol.entry_servers || own_workload(protocol, declared.kind()) != nullptr) return {};
  Choices choices(request.seed);
  const auto workload = make_workload(declared.kind(), choices, fmt::format("r{}", request.id),
                                      static_cast<uint64_t>(VALUE_OR_DEFAULT(declared, keys)));
  std::map<std::string, std::map<std::string, Operation>> by_function;
  for (uint64_t number = 1; number <= kDrawnOperations; ++number) {
    const Operation operation = workload->next(number);
    auto& by_subject = by_function[operation.function];
    if (by_subject.size() < kChoicesOfAFunction)
      by_subject.emplace(subject_of_operation(operation), operation);
  }
  std::vector<RequestChoice> offered;
  for (const auto& [function, by_subject] : by_function) {
    for (const auto& [subject, operation] : by_subject) {
      std::vector<NodeId> servers = protocol.entry_servers(setup, operation);
      if (!servers.empty()) offered.push_back({operation, subject, std::move(servers)});
    }
  }
  return offered;
}

std::vector<const run::Request*> requests_of(const run::Script& script, std::string_view client) {
  std::multimap<std::optional<Duration>, const run::Request*> by_time;
  for (const run::Request& line : script.request()) {
    if (line.client() == client) by_time.emplace(duration_from_words(line.at()), &line);
  }
  std::vector<const run::Request*> lines;
  for (const auto& [time, line] : by_time) lines.push_back(line);
  return lines;
}

PlannedRequest planned_request(const run::Request& line, const Scenario& resolved, uint64_t seed) {
  const auto require = [&](bool holds, const std::string& otherwise) {
    if (!holds) throw ConfigError(fmt::format("request {}: {}", line.id(), otherwise));
  };
  const NodeNames names(resolved);
  const Setup setup = make_setup(resolved);
  require(contains(setup.clients, names.id(line.client())), line.client() + " is no client");
  const std::optional<Duration> at = duration_from_words(line.at());
  require(at.has_value(), fmt::format("'{}' is not a time, as in 4.2s or 800ms", line.at()));
  const auto offered = request_choices(resolved, setup, {.seed = seed, .id = line.id()});
  const auto chosen = std::ranges::find_if(offered, [&](const RequestChoice& one) {
    return one.operation.function == line.function() && one.subject == line.subject();
  });
  require(chosen != offered.end(), fmt::format("the clients of this scenario cannot ask for {} {}",
                                               line.function(), line.subject()));
  const NodeId server = names.id(line.server());
  require(contains(chosen->servers, server), line.server() + " does not take this request");
  return {.at = NodeTime(*at), .server = server, .operation = chosen->operation};
}

std::string in_words(const run::Request& line) {
  return fmt::format("request {}  {} {}  by {} to {} at {}", line.id(), line.function(),
                     line.subject(), line.client(), line.server(), line.at());
}

}  // namespace seedbed
