// A sound command may fail while another fault has taken its server or its quorum. So failures have
// weights: one in a calm system is enough for a gap, and it takes three of the others.
#include "sim/run/gaps/fault_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/fault/catalogue.h"

namespace seedbed {
namespace {

constexpr uint64_t kWeightOfCalmFailure = 3;
// For so long after its end, a fault may still make a command fail.
constexpr Duration kRecoveryFromFault = 5s;

// The faults of the scenario that cannot strike without a command of that use.
std::set<std::string> faults_that_need(CommandUse use, const run::Scenario& data) {
  if (use == CommandUse::kFault) return {std::string(to_string(FaultKind::kCommand))};
  std::set<std::string> faults;
  for (const run::Dose& dose : data.faults().dose()) {
    const bool is_off = (dose.has_slots() && dose.slots() == 0) ||
                        (dose.has_odds_percent() && dose.odds_percent() == 0);
    if (!is_off && (dose.leader() || find_fault(dose.fault())->aim == Aim::kLeader))
      faults.insert(dose.fault());
  }
  return faults;
}

// The heaviest of the `failures` of a command. Those that differ only in numbers count as one.
FaultCommands::Failure commonest_failure(const ByName<TextCounts>& failures) {
  TextCounts weights;
  ByName<FaultCommands::Failure> by_text;
  for (const auto& [end, outputs] : failures) {
    for (const auto& [output, weight] : outputs) {
      const std::string text = fmt::format("{}|{}", end, output);
      weights[text] += weight;
      by_text[text] = {.end = end, .output = output};
    }
  }
  return by_text.at(commonest_text(weights).first);
}

bool has_only_failed(const CommandCounts& counts) {
  uint64_t weight = 0;
  for (const auto& [end, outputs] : counts.failures) weight += total_of(outputs);
  return weight >= kWeightOfCalmFailure && counts.successful_runs == 0;
}

Gap gap_of_command(const std::string& fault, CommandUse use, const std::string& command,
                   const FaultCommands::Failure& failure, uint64_t runs) {
  const bool is_leader = use == CommandUse::kLeader;
  return {.kind = Gap::Kind::kNoFault,
          .subject = fault,
          .cause = fmt::format(
              "{} `{}` never succeeded{}{}; it {}{}",
              is_leader ? "the leader command" : "the fault's command", command,
              runs == 1 ? "" : fmt::format(" in {} runs", runs),
              is_leader ? fmt::format(", so no {} could strike the leader", fault) : "",
              failure.end, failure.output.empty() ? " without any output" : ", and printed"),
          .output = failure.output,
          .remedy = is_leader ? "Let it exit with 0 on the node that leads, before the faults end"
                              : "Repair the command, so that it exits with 0 if it had its effect"};
}

}  // namespace

void FaultCommands::note(CommandUse use, const std::string& command,
                         std::optional<Failure> failure) {
  Outcomes& outcomes = commands_[{use, command}];
  if (!failure) {
    outcomes.has_succeeded = true;
    return;
  }
  const bool was_calm = faults_in_effect_ == 0 && failure->begun >= recovered_;
  outcomes.weight += was_calm || failure->is_not_runnable ? kWeightOfCalmFailure : 1;
  outcomes.last = std::move(*failure);
}

void FaultCommands::add_evidence(const run::Scenario& data, RunEvidence& evidence) const {
  for (const auto& [key, outcomes] : commands_) {
    const auto& [use, command] = key;
    for (const std::string& fault : faults_that_need(use, data)) {
      CommandCounts& counts = evidence.faults[fault].commands[use][command];
      if (outcomes.has_succeeded) {
        ++counts.successful_runs;
      } else {
        counts.failures[outcomes.last.end][outcomes.last.output] += outcomes.weight;
      }
    }
  }
}

EventKinds FaultCommands::interests() const {
  return EventKinds(EventKind::kFaultBegin, EventKind::kFaultEnd);
}

void FaultCommands::on_event(const TraceEvent& event) {
  if (event.name == to_string(FaultKind::kCommand)) return;
  if (event.kind == EventKind::kFaultBegin) {
    ++faults_in_effect_;
  } else if (event.kind == EventKind::kFaultEnd && faults_in_effect_ > 0) {
    --faults_in_effect_;
    recovered_ = event.time + kRecoveryFromFault;
  }
}

std::vector<Gap> failed_fault_commands(const GapEvidence& evidence) {
  std::vector<Gap> gaps;
  for (const auto& [fault, of_fault] : evidence.counts.faults) {
    for (const auto& [use, commands] : of_fault.commands) {
      for (const auto& [command, counts] : commands) {
        if (!has_only_failed(counts)) continue;
        gaps.push_back(
            gap_of_command(fault, use, command, commonest_failure(counts.failures), evidence.runs));
      }
    }
  }
  return gaps;
}

}  // namespace seedbed
