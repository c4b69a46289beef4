#include "sim/programs/checks/refusals.h"

#include <algorithm>
#include <string_view>

#include "sim/programs/node/world_port.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/stored/stored_sentence.h"

namespace seedbed::programs {
namespace {

// How programs print the errors of refused calls.
constexpr std::string_view kWordsOfRefusal[] = {"not implemented", "not supported", "ENOSYS",
                                                "NOSUPPORT"};

bool mentions_refusal(std::string_view output) {
  return std::any_of(
      std::begin(kWordsOfRefusal), std::end(kWordsOfRefusal),
      [&](std::string_view words) { return output.find(words) != std::string_view::npos; });
}

}  // namespace

Refusals::Refusals(const Setup& setup, const std::string& protocol)
    : scenario_(*setup.scenario),
      unsupported_probe_(protocol + kUnsupportedCallProbe),
      routine_probe_(protocol + kRoutineCallProbe) {}

void Refusals::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kStart) latest_.erase(event.node);
  if (event.kind != EventKind::kReached) return;
  const std::optional<std::string_view> routine = detail_in(event.name, routine_probe_);
  const auto detail = routine ? routine : detail_in(event.name, unsupported_probe_);
  if (!detail) return;
  const std::string call(*detail);
  Refusal& refusal = latest_[event.node][call];
  refusal.fact = fact(event, call);
  refusal.is_routine &= routine.has_value();
  refusal.is_judged |= event.bytes == kNotRoutine;
}

std::vector<Fact> Refusals::suspects(NodeId node, const Breakdown& breakdown) const {
  if (breakdown.kind != Breakdown::Kind::kFailed && breakdown.cause != Cause::kSilence) return {};
  const ProgramCommand command = command_of(scenario_, role_of(scenario_, node));
  std::vector<Fact> facts;
  const auto found = latest_.find(node);
  if (found == latest_.end()) return facts;
  for (const auto& [call, refusal] : found->second) {
    const bool is_routine =
        refusal.is_routine ||
        (!refusal.is_judged && was_taken_as_routine(call, command.line, breakdown.output));
    if (!is_routine || mentions_refusal(breakdown.output)) facts.push_back(refusal.fact);
  }
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event > b.event; });
  return facts;
}

}  // namespace seedbed::programs
