#include "sim/programs/checks/refusals.h"

#include <algorithm>
#include <string_view>

#include "sim/programs/node/world_port.h"
#include "sim/run/plan/program_roles.h"

namespace seedbed::programs {
namespace {

// Go and Java try this to learn whether the machine has IPv6. A node without a network refuses it.
constexpr std::string_view kIpv6Refusal = "socket(AF_INET6)";
// How programs print the errors of refused calls.
constexpr std::string_view kWordsOfRefusal[] = {"not implemented", "not supported", "ENOSYS",
                                                "NOSUPPORT"};

bool starts_node_js(std::string_view command) {
  std::string_view program = command.substr(0, command.find(' '));
  program.remove_prefix(program.rfind('/') + 1);
  return program == "node" || program == "nodejs" || program.ends_with(".js");
}

bool mentions_refusal(std::string_view failure) {
  return std::any_of(
      std::begin(kWordsOfRefusal), std::end(kWordsOfRefusal),
      [&](std::string_view words) { return failure.find(words) != std::string_view::npos; });
}

}  // namespace

Refusals::Refusals(const Setup& setup, const std::string& protocol)
    : scenario_(*setup.scenario), prefix_(protocol + kUnsupportedCallProbe + ": ") {}

void Refusals::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kStart) latest_.erase(event.node);
  if (event.kind != EventKind::kReached || !event.name.starts_with(prefix_)) return;
  const std::string call(event.name.substr(prefix_.size()));
  latest_[event.node][call] = fact(event, call);
}

std::vector<Fact> Refusals::suspects(NodeId node, const Breakdown& breakdown) const {
  const std::string& failure = breakdown.what;
  const bool is_silent = breakdown.kind == Breakdown::Kind::kBadOutput &&
                         failure.find("never answered ") != std::string::npos &&
                         breakdown.due.ends_with("_ok");
  if (breakdown.kind != Breakdown::Kind::kFailed && !is_silent) return {};
  const std::string command = command_of(scenario_, role_of(scenario_, node)).line;
  const bool is_node_js = starts_node_js(command) || failure.find("Node.js v") != std::string::npos;
  std::vector<Fact> facts;
  const auto found = latest_.find(node);
  if (found == latest_.end()) return facts;
  for (const auto& [call, refusal] : found->second) {
    // Newer versions of Node.js try io_uring at each start. Other programs may depend on it.
    const bool is_routine = call == kIpv6Refusal || (is_node_js && call == "io_uring_setup");
    if (!is_routine || mentions_refusal(failure)) facts.push_back(refusal);
  }
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event > b.event; });
  return facts;
}

}  // namespace seedbed::programs
