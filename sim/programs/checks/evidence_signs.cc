#include "sim/programs/checks/evidence_signs.h"

#include <algorithm>
#include <cctype>

#include "sim/check/payload.h"
#include "sim/core/result.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/node/fired_fault.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/records/printed_text.h"
#include "sim/programs/records/records.pb.h"
#include "sim/programs/records/values.h"
#include "sim/run/gaps/test_evidence.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

// Servers look for updates or for a cloud's metadata when they start, and do without them. A name
// without a domain is meant to be a role.
bool is_needed_name(const std::string& name, const ProgramCounts::FailedLookUps& look_ups) {
  constexpr uint64_t kMaxRoutineLookUps = 2;
  return look_ups.max_in_one_start > kMaxRoutineLookUps || name.find('.') == std::string::npos;
}

}  // namespace

EvidenceSigns::EvidenceSigns(const RecordsView& run)
    : run_(run),
      setup_(run.setup()),
      contacts_(setup_.views->get<Contacts>(setup_)),
      counts_(setup_.views->get<ProgramCounts>()) {}

EventKinds EvidenceSigns::interests(EventKinds others) {
  using enum EventKind;
  return Contacts::interests(others).with(kCrash).with(kFault).with(kDrop).with(kDiskComplete);
}

void EvidenceSigns::on_event(const TraceEvent& event) {
  contacts_->follow(event);
  switch (event.kind) {
    case EventKind::kFaultBegin:
    case EventKind::kFault:
      if (!first_fault_) first_fault_ = event.time;
      return count_fault(event.node, event.name);
    case EventKind::kDrop:
      if (shows_fired_fault(event)) count_fault(event.node, "message_loss");
      return;
    case EventKind::kDiskComplete:
      if (event.value == static_cast<uint64_t>(Error::kIo) + 1)
        count_fault(event.node, "disk_error");
      return;
    case EventKind::kCrash:
      if (const auto found = counts_->nodes.find(event.node); found != counts_->nodes.end())
        found->second.end_life(event.time);
      return;
    case EventKind::kProbe:
      if (const auto* assertion = payload_as<wire::Assertion>(event)) {
        has_asserted_ |= is_invariant(event);
        if (!assertion->is_declaration() || is_invariant(event)) recorders_.insert(event.node);
      }
      return;
    default: return;
  }
}

RunEvidence EvidenceSigns::finish() {
  for (const RecordedOperation& operation : run_.operations)
    recorders_.insert(operation.invoked.node);
  for (const RecordedObservation& observation : run_.observations)
    recorders_.insert(observation.fact.node);
  for (const std::vector<NodeId>* side : {&setup_.servers, &setup_.clients}) {
    for (const NodeId node : *side) {
      NodeCounts& counts = counts_of_node(evidence_, setup_, node);
      (side == &setup_.servers ? counts.server_runs : counts.client_runs) = 1;
      counts.connections = contacts_->of(node).connections;
      counts.messages = contacts_->of(node).messages;
      if (recorders_.contains(node)) evidence_.roles[run_.role(node)].judges = 1;
    }
  }
  for (auto& [node, machine] : counts_->nodes) count_machine(node, machine);
  count_links();
  count_unknown_operations();
  if (has_other_invariant()) evidence_.other_invariant_runs = 1;
  return std::move(evidence_);
}

void EvidenceSigns::count_fault(NodeId node, std::string_view fault) {
  ++counts_of_node(evidence_, setup_, node).faults[std::string(fault)];
}

void EvidenceSigns::count_machine(NodeId node, ProgramCounts::Node& machine) {
  evidence_.machine_runs = 1;
  NodeCounts& counts = counts_of_node(evidence_, setup_, node);
  counts.listening_runs = machine.listens ? 1 : 0;
  counts.exits = machine.exits;
  counts.log_lines = machine.log_lines;
  machine.end_life(run_.last.time);
  const std::string role = run_.role(node);
  if (keeps_exiting(node, machine))
    ++evidence_.roles[role].exit_loops[without_identifiers(machine.last_failure)];
  for (const auto& [name, look_ups] : machine.unresolved) {
    HostNameCounts& unresolved = evidence_.unresolved_names[name];
    unresolved.look_ups[role] += look_ups.total;
    if (is_needed_name(name, look_ups)) unresolved.needed_runs = 1;
  }
}

// True if the server has only ever failed, and each time after about as long. One that waits for
// another by exiting lives longer in the end.
bool EvidenceSigns::keeps_exiting(NodeId node, const ProgramCounts::Node& machine) const {
  constexpr Duration kTolerance = 500ms;
  if (machine.failures.size() < 2 || machine.failures.size() < machine.exits ||
      machine.longest_life > 2 * machine.shortest_failed_life + kTolerance)
    return false;
  // If it has talked to others, their start or any fault may explain a failure.
  const std::optional<Time>& first_data = contacts_->of(node).first_data;
  return !first_data || std::ranges::any_of(machine.failures, [&](Time time) {
    return *first_data <= time && time < first_fault_.value_or(kNever);
  });
}

void EvidenceSigns::count_links() {
  const bool has_sockets = !counts_->nodes.empty();
  for (const auto& [link, data] : contacts_->links()) {
    const auto [from, to] = link;
    evidence_.roles[run_.role(from)].sending_runs[run_.role(to)] = 1;
    // The clients of nodes on stdin may test each other, or a service.
    const int clients = (contacts_->is_client(from) ? 1 : 0) + (contacts_->is_client(to) ? 1 : 0);
    if (data > 0 && (clients == 1 || (clients == 2 && !has_sockets))) evidence_.contact_runs = 1;
  }
  if (expects_contact()) evidence_.contact_due_runs = 1;
  if (const std::string address = contacts_->refusing_address(); !address.empty())
    evidence_.refusing_addresses[address] = 1;
}

// False if the clients or the servers only fill a place in a test of the others.
bool EvidenceSigns::expects_contact() const {
  if (setup_.clients.empty() || !has_own_workload(*setup_.scenario)) return false;
  const bool clients_operate =
      std::ranges::any_of(run_.operations, [&](const RecordedOperation& operation) {
        return contacts_->is_client(operation.invoked.node);
      });
  if (counts_->nodes.empty()) return clients_operate;
  bool listens = false;
  bool records = false;
  for (const auto& [node, machine] : counts_->nodes) {
    if (contacts_->is_client(node)) continue;
    if (contacts_->of(node).refused_port) return true;
    listens |= machine.listens;
    records |= recorders_.contains(node);
  }
  return listens && (clients_operate || !records);
}

void EvidenceSigns::count_unknown_operations() {
  TextCounts errors;
  for (const RecordedOperation& operation : run_.operations) {
    if (operation.outcome != Outcome::kInfo) continue;
    ++evidence_.unknown_operations;
    if (operation.result && !operation.result->empty())
      ++errors[without_identifiers(*operation.result)];
  }
  if (!errors.empty()) evidence_.unknown_errors.insert(commonest_text(errors));
}

bool EvidenceSigns::has_other_invariant() const {
  const run::Scenario& data = *setup_.scenario;
  return has_asserted_ || !has_own_workload(data) || data.has_history() ||
         !data.checker().empty() || !data.test_template().empty() ||
         std::ranges::any_of(plan_of(data, setup_.options).roles, &RolePlan::is_test);
}

}  // namespace seedbed::programs
