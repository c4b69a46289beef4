// Invariants:
//   1. A control is UNNOTICED only if the scenario claims to test what the control has broken, and
//      the user's checks had their chance to object. Whatever is in doubt is no gap.
#include "sim/explore/controls/control_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/controls/calm_run.h"
#include "sim/fault/catalogue.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/plan/phases.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

using explore::ControlRecord;

constexpr uint64_t kFirstControlSeed = 1;
// A drawn configuration may lack the faults that lose data, so several seeds are asked.
constexpr uint64_t kSeedsAskedForFaults = 8;
// The earliest time of a fault. A snapshot of the set-up is taken before it.
constexpr Duration kFirstMoment = 2us;

// When the image of the disks is made, in percent of the time until the last write; and when the
// disks go back to it, in percent of the time until the last operation. An `end` of 0 is unused.
struct RollbackWindow {
  int64_t begin = 0;
  int64_t end = 0;
};
// The windows of each run. A sound test misses one rollback if its next operation on each key is a
// write, so a test is blamed only after it has missed all of these.
constexpr std::array<std::array<RollbackWindow, 3>, 6> kRollbackRuns{{
    {{{10, 45}, {55, 100}}},
    {{{0, 70}}},
    {{{20, 50}, {60, 85}}},
    {{{30, 100}}},
    {{{5, 25}, {35, 55}, {65, 85}}},
    {{{30, 60}, {70, 90}}},
}};
// These runs share a seed, and with it their set-up. A test without a claim gets no more.
constexpr size_t kRunsOfFirstSeed = 2;
constexpr uint64_t kUnnoticedRunsForGap = 2;

bool can_lose_data(const FaultInfo& fault) {
  return takes_disks(fault.cost) || (takes_servers(fault.cost) && fault.kind != FaultKind::kPause);
}

// The roles of the servers that can lose data by a fault of the `resolved` scenario.
std::set<std::string> roles_at_risk(const run::Scenario& resolved) {
  std::set<std::string> roles;
  for (const run::Dose& dose : resolved.faults().dose()) {
    const bool is_left_out = (dose.has_slots() && dose.slots() == 0) ||
                             (dose.has_odds_percent() && dose.odds_percent() == 0);
    if (is_left_out || !can_lose_data(*find_fault(dose.fault()))) continue;
    for (const run::Role& role : resolved.role()) {
      if (!role.client() && (dose.role().empty() || dose.role() == role.name()))
        roles.insert(role.name());
    }
  }
  return roles;
}

// The first model, assertion, query or checker that objects; null if none does.
const CheckResult* first_objection(const RunResult& result) {
  const auto found = std::ranges::find_if(result.checks, [](const CheckResult& check) {
    const bool is_excused = check.status == CheckStatus::kExpectedWeakness ||
                            check.status == CheckStatus::kAssumptionBroken;
    const Cause cause = check.contrast.diagnosis.cause;
    return (check.status == CheckStatus::kViolation ||
            (is_excused && check.excused == CheckStatus::kViolation)) &&
           (cause == Cause::kCheck || cause == Cause::kAssertion || cause == Cause::kUnreachable);
  });
  return found == result.checks.end() ? nullptr : &*found;
}

// Until when the clients were at work, from the origin.
struct BusyTimes {
  Duration last_write{};
  Duration last_operation{};

  void shorten_to(const WriteCounts& writes) {
    if (writes.last_write) last_write = std::min<Duration>(last_write, *writes.last_write);
    if (writes.last_operation)
      last_operation = std::min<Duration>(last_operation, *writes.last_operation);
  }
};

FaultPlan rollbacks_of(const std::array<RollbackWindow, 3>& windows, const BusyTimes& busy,
                       const std::vector<NodeId>& servers) {
  FaultPlan plan;
  for (const RollbackWindow& window : windows) {
    if (window.end == 0) break;
    const Duration begin = std::max(busy.last_write * window.begin / 100, kFirstMoment);
    const Duration end = busy.last_operation * window.end / 100;
    plan.faults.push_back({.id = static_cast<uint32_t>(plan.faults.size() + 1),
                           .kind = FaultKind::kRestoredDisk,
                           .begin = {.at = kStart + begin},
                           .duration = std::max<Duration>(end - begin, 1ms),
                           .targets = servers});
  }
  return plan;
}

// What the runs of a rollback have shown, in which no check objected.
class MissedRollbacks {
 public:
  MissedRollbacks(const run::Scenario& data, std::set<std::string> roles_at_risk)
      : data_(data), roles_at_risk_(std::move(roles_at_risk)) {}

  void add(const RunResult& result, const RunEvidence& evidence) {
    const WriteCounts& writes = evidence.writes;
    writes_ += writes.acknowledged;
    for (const auto& [role, counts] : evidence.roles)
      is_stored_ |= counts.storing_runs > 0 && roles_at_risk_.contains(role);
    const uint64_t destroyed = writes.rolled_back;
    has_destroyed_ |= destroyed > 0;
    const bool servers_came_back =
        result.verdict == Verdict::kPass ||
        (result.run_end == RunEnd::kCompleted && writes.ok_after_rollback > 0);
    if (!servers_came_back) {
      obstacle_ = result.reason;
    } else if (destroyed > 0) {
      ++unnoticed_runs_;
      destroyed_ += destroyed;
      read_back_ += writes.read_back;
      for (const auto& [error, times] : writes.unanswered_reads) errors_[error] += times;
    }
  }

  bool may_be_claimed() const { return writes_ > 0 && (is_stored_ || data_.expect().durable()); }

  void conclude(ControlRecord& record) const {
    if (may_be_claimed() && unnoticed_runs_ >= kUnnoticedRunsForGap) return blame(record);
    if (may_be_claimed() && has_destroyed_) {
      record.set_cause("the servers did not serve again after all of them had gone back");
      record.set_output(obstacle_);
      return;
    }
    record.set_outcome(ControlRecord::NOT_CLAIMED);
    if (data_.expect().durable() && writes_ == 0) {
      record.set_outcome(ControlRecord::UNNOTICED);
      record.set_cause(
          "expect.durable is set, but no client recorded a write, and no check noticed that the "
          "disks of all servers went back");
      return record.set_remedy("Record each write, and read it back in the final turn");
    }
    record.set_cause(writes_ == 0 ? "the clients record no writes that a model knows; if theirs "
                                    "are durable, add expect { durable: true }"
                     : !may_be_claimed()
                         ? "the servers that faults can strike keep nothing on their disks"
                         : "the consistency of `history`, or a documented loss, allows it");
  }

 private:
  void blame(ControlRecord& record) const {
    const uint64_t unanswered = total_of(errors_);
    std::string why;
    if (!data_.has_history() && data_.checker().empty()) {
      why = "The clients recorded operations, and no model or checker saw them";
      record.set_remedy("Add `history`, or assert that acknowledged writes are read back");
    } else if (unanswered > 0 && unanswered * 10 >= read_back_) {
      why = fmt::format(
          "Afterwards, and in the final turns, {} reads of them ended unknown or failed, which no "
          "check can judge; the commonest error",
          unanswered);
      record.set_output(commonest_text(errors_).first);
      record.set_remedy(
          "A missing key or an empty queue is an answer: record it as ok, with the result null");
    } else if (read_back_ == 0) {
      why = "No write was read after a fault that followed it";
      record.set_remedy("Read every key again in the final turn");
    } else {
      why = "The clients read again afterwards, and the checks accepted the results";
      record.set_remedy(
          "Make sure that the clients read all that they have written and record what the server "
          "answers, and that a checker compares the two");
    }
    record.set_outcome(ControlRecord::UNNOTICED);
    record.set_cause(fmt::format(
        "Seedbed threw away {} acknowledged writes in {} extra runs, by putting the disks of all "
        "servers back, and no check noticed. {}",
        destroyed_, unnoticed_runs_, why));
  }

  const run::Scenario& data_;
  std::set<std::string> roles_at_risk_;
  uint64_t writes_ = 0;
  bool is_stored_ = false;
  bool has_destroyed_ = false;
  std::string obstacle_;  // of the last run in which the servers did not come back
  // Of the other runs that destroyed writes:
  uint64_t unnoticed_runs_ = 0;
  uint64_t destroyed_ = 0;
  uint64_t read_back_ = 0;
  TextCounts errors_;
};

ControlRecord record_of_control(ControlRecord::Control control, ControlRecord::Outcome outcome) {
  ControlRecord record;
  record.set_control(control);
  record.set_outcome(outcome);
  return record;
}

}  // namespace

bool needs_controls(const Scenario& scenario) {
  return needs_calm_run(scenario) && has_own_workload(scenario.data);
}

const Scenario& ControlRuns::use_seed(uint64_t seed) {
  if (trunk_ != nullptr && trunk_->seed == seed) return trunk_->scenario;
  Scenario resolved = resolve(scenario_, seed);
  run::Faults& faults = *resolved.data.mutable_faults();
  faults.set_after_setup(true);
  faults.set_during_setup(false);
  faults.mutable_bounds()->set_disks_lost(
      static_cast<int32_t>(nodes_in_roles(resolved.data, /*clients=*/false)));
  if (resolved.data.workload().vary()) {  // with all operations, and without costly values
    run::Workload& workload = *resolved.data.mutable_workload();
    workload.set_omitted_operations(scenario_.data.workload().omitted_operations());
    workload.set_max_value_bytes(0);
  }
  // A lull could keep a control from the operations that it needs.
  resolved.data.mutable_workload()->clear_bursts();
  resolved.data.mutable_workload()->clear_operator_percent();
  trunk_ = make_trunk(std::move(resolved), seed);
  return trunk_->scenario;
}

RunResult ControlRuns::run(FaultPlan faults, ControlRecord& record) {
  before_run_();
  record.set_runs(record.runs() + 1);
  const Scenario& scenario = trunk_->scenario;
  const bool shares_setup = trunk_->seed == kFirstControlSeed &&
                            subject_of(scenario).shares_starts && counts_from_setup(scenario.data);
  std::vector<run::Branch> branches;
  if (shares_setup) branches.emplace_back().set_from(duration_in_words(kFirstMoment / 2));
  RunResult result = brancher_.run(
      trunk_, branches, {.expects_siblings = shares_setup, .more_faults = std::move(faults)});
  if (lies_with_host(result.diagnosis.cause)) {
    record.set_is_transient(true);
    record.set_cause(result.reason);
  }
  return result;
}

bool ControlRuns::shares_setup_with(uint64_t seed) const {
  return seed == kFirstControlSeed && needs_controls(scenario_) &&
         subject_of(scenario_).shares_starts && counts_from_setup(scenario_.data) &&
         !scenario_.data.workload().vary() && nodes_in_roles(scenario_.data, /*clients=*/true) > 0;
}

RunResult ControlRuns::calm() {
  use_seed(kFirstControlSeed);
  ControlRecord unused;
  return run({}, unused);
}

ControlRecord ControlRuns::rollback() {
  if (declares_gap(scenario_.data, Gap::Kind::kUnnoticedRollback) ||
      declares_gap(scenario_.data, Gap::Kind::kNeverRead))
    return record_of_control(ControlRecord::ROLLBACK, ControlRecord::DECLARED);
  ControlRecord record = record_of_control(ControlRecord::ROLLBACK, ControlRecord::UNDECIDED);
  std::set<std::string> roles;
  for (uint64_t i = 0; i < kSeedsAskedForFaults; ++i)
    roles.merge(roles_at_risk(resolve(scenario_, kFirstControlSeed + i).data));
  if (roles.empty() && !scenario_.data.expect().durable()) {
    record.set_outcome(ControlRecord::NOT_CLAIMED);
    record.set_cause("no fault of the scenario ends a server or damages its disk");
    return record;
  }
  MissedRollbacks missed(scenario_.data, std::move(roles));
  RunEvidence evidence;  // of the previous run
  for (size_t i = 0; i < kRollbackRuns.size(); ++i) {
    if (i >= kRunsOfFirstSeed && !missed.may_be_claimed()) break;
    const Scenario& scenario = use_seed(kFirstControlSeed + (i < kRunsOfFirstSeed ? 0 : i));
    BusyTimes busy{faults_end(scenario.data), faults_end(scenario.data)};
    busy.shorten_to(evidence.writes);
    const RunResult result =
        run(rollbacks_of(kRollbackRuns[i], busy, make_setup(scenario).servers), record);
    if (record.is_transient()) return record;
    if (const CheckResult* objection = first_objection(result)) {
      record.set_outcome(ControlRecord::NOTICED);
      record.set_check(objection->name);
      return record;
    }
    // A client may exit because data is missing, but also for any other reason.
    if (result.verdict == Verdict::kViolation) {
      record.set_cause(
          fmt::format("the run failed by {}, which is no model, assertion, query or checker",
                      result.reason_check));
      record.set_output(result.reason);
      return record;
    }
    evidence = decode_evidence(result.gap_signs);
    missed.add(result, evidence);
  }
  missed.conclude(record);
  return record;
}

ControlRecord ControlRuns::outage() {
  if (declares_gap(scenario_.data, Gap::Kind::kUnnoticedOutage) ||
      declares_gap(scenario_.data, Gap::Kind::kNoContact))
    return record_of_control(ControlRecord::OUTAGE, ControlRecord::DECLARED);
  ControlRecord record = record_of_control(ControlRecord::OUTAGE, ControlRecord::NOTICED);
  const Scenario& scenario = use_seed(kFirstControlSeed);
  const Setup setup = make_setup(scenario);
  CHECK(!setup.clients.empty());
  const Fault cut{.id = 1,
                  .kind = FaultKind::kPartition,
                  .begin = {.at = kStart + kFirstMoment},
                  .duration = faults_end(scenario.data),
                  .targets = setup.servers,
                  .others = setup.clients,
                  .for_good = true};
  const RunResult result = run({{cut}}, record);
  const RunEvidence evidence = decode_evidence(result.gap_signs);
  const std::vector<Gap> gaps = gaps_in(scenario.data, {.counts = evidence, .faults = {}});
  const uint64_t succeeded = evidence.writes.ok_cut_off;
  if (record.is_transient()) {
    record.set_outcome(ControlRecord::UNDECIDED);
  } else if (result.verdict != Verdict::kPass) {
    record.set_check(result.reason_check);
    record.set_cause(fmt::format("the verdict {}", to_string(result.verdict)));
  } else if (std::ranges::count(gaps, Gap::Kind::kNeverOk, &Gap::kind) > 0) {
    record.set_cause(fmt::format("the gap {}", to_string(Gap::Kind::kNeverOk)));
  } else if (succeeded == 0 || evidence.contact_due_runs == 0 ||
             evidence.other_invariant_runs == 0) {
    record.set_outcome(ControlRecord::NOT_CLAIMED);
    record.set_cause("no check judges an operation that needs a server");
  } else {
    record.set_outcome(ControlRecord::UNNOTICED);
    record.set_cause(fmt::format(
        "in an extra run the clients could reach no server, and yet the run passed, with {} "
        "operations or tests that ended ok",
        succeeded));
    record.set_remedy(
        "Make sure that the clients use the servers, and that an error makes an operation unknown");
  }
  return record;
}

ControlRecord ControlRuns::forgery() {
  ControlRecord record = record_of_control(ControlRecord::FORGERY, ControlRecord::UNDECIDED);
  Scenario scenario = use_seed(kFirstControlSeed);
  CHECK(!scenario.data.checker().empty());
  scenario.data.add_setting()->set_name(std::string(kForgerySetting));
  before_run_();
  record.set_runs(1);
  const RunResult result = brancher_.run(make_trunk(std::move(scenario), kFirstControlSeed), {});
  record.set_is_transient(lies_with_host(result.diagnosis.cause));
  if (result.verdict == Verdict::kViolation) {  // a checker that crashes has looked, too
    record.set_outcome(ControlRecord::NOTICED);
    record.set_check(result.reason_check);
  } else if (result.verdict == Verdict::kPass) {
    record.set_outcome(ControlRecord::NOT_CLAIMED);
    record.set_cause("the checker accepted all results and observations that Seedbed falsified");
  } else {
    record.set_cause(result.reason);
  }
  return record;
}

}  // namespace seedbed
