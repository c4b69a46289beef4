// A sound command may fail while another fault has taken its server or its quorum. So failures have
// weights: one in a calm system is enough for a gap, and it takes three of the others.
//
// The subject of a sign is the name of a fault, a blank, the letter of the Use, and the command.
// The detail of a failure is its end, a bar, and its output.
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
std::set<std::string> faults_that_need(FaultCommands::Use use, const run::Scenario& data) {
  if (use == FaultCommands::Use::kFault) return {std::string(to_string(FaultKind::kCommand))};
  std::set<std::string> faults;
  for (const run::Dose& dose : data.faults().dose()) {
    const bool is_off = (dose.has_slots() && dose.slots() == 0) ||
                        (dose.has_odds_percent() && dose.odds_percent() == 0);
    if (!is_off && (dose.leader() || find_fault(dose.fault())->aim == Aim::kLeader))
      faults.insert(dose.fault());
  }
  return faults;
}

Gap gap_of_command(const std::string& subject, const std::string& detail, uint64_t runs) {
  const size_t blank = subject.find(' ');
  const std::string fault = subject.substr(0, blank);
  const bool is_leader = subject.at(blank + 1) == static_cast<char>(FaultCommands::Use::kLeader);
  const size_t bar = detail.find('|');
  const std::string output = detail.substr(bar + 1);
  return {.kind = Gap::Kind::kNoFault,
          .subject = fault,
          .cause = fmt::format(
              "{} `{}` never succeeded{}{}; it {}{}",
              is_leader ? "the leader command" : "the fault's command", subject.substr(blank + 2),
              runs == 1 ? "" : fmt::format(" in {} runs", runs),
              is_leader ? fmt::format(", so no {} could strike the leader", fault) : "",
              detail.substr(0, bar), output.empty() ? " without any output" : ", and printed"),
          .output = output,
          .remedy = is_leader ? "Let it exit with 0 on the node that leads, before the faults end"
                              : "Repair the command, so that it exits with 0 if it had its effect"};
}

}  // namespace

void FaultCommands::note(Use use, const std::string& command, std::optional<Failure> failure) {
  Outcomes& outcomes = commands_[{use, command}];
  if (!failure) {
    outcomes.has_succeeded = true;
    return;
  }
  const bool was_calm = faults_in_effect_ == 0 && failure->begun >= recovered_;
  outcomes.weight += was_calm || failure->is_not_runnable ? kWeightOfCalmFailure : 1;
  outcomes.last = std::move(*failure);
}

void FaultCommands::add_signs(const run::Scenario& data, Tally& signs) const {
  for (const auto& [key, outcomes] : commands_) {
    const auto& [use, command] = key;
    for (const std::string& fault : faults_that_need(use, data)) {
      const std::string subject = fmt::format("{} {}{}", fault, static_cast<char>(use), command);
      if (outcomes.has_succeeded) {
        signs.emplace_back(gap_sign(GapSign::kCommandOk, subject), 1);
      } else {
        const std::string detail = fmt::format("{}|{}", outcomes.last.end, outcomes.last.output);
        signs.emplace_back(gap_sign(GapSign::kCommandFailed, subject, detail), outcomes.weight);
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
  std::set<std::string> successes;
  std::map<std::string, Tally> failures;  // by subject: the details
  for (const auto& [name, count] : evidence.signs) {
    const size_t tab = name.find('\t');
    if (name.starts_with(static_cast<char>(GapSign::kCommandOk)))
      successes.insert(name.substr(1, tab - 1));
    if (name.starts_with(static_cast<char>(GapSign::kCommandFailed)))
      failures[name.substr(1, tab - 1)].emplace_back(name.substr(tab + 1), count);
  }
  std::vector<Gap> gaps;
  for (const auto& [subject, details] : failures) {
    uint64_t weight = 0;
    for (const auto& detail : details) weight += detail.second;
    if (weight < kWeightOfCalmFailure || successes.contains(subject)) continue;
    gaps.push_back(gap_of_command(subject, commonest_text(details).first, evidence.runs));
  }
  return gaps;
}

}  // namespace seedbed
