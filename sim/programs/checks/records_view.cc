#include "sim/programs/checks/records_view.h"

#include <fmt/format.h>

#include "sim/check/payload.h"
#include "sim/history/history.h"
#include "sim/programs/channels/late_looks.h"
#include "sim/programs/records/records.pb.h"
#include "sim/programs/records/values.h"
#include "sim/programs/records/words.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/kit_role.h"
#include "sim/run/roles/program_roles.h"
#include "sim/workload/sites.h"

namespace seedbed::programs {
namespace {

// Built-in clients keep values in several fields, and programs in one.
std::string value_text(const std::vector<TransactionStep>& steps) {
  Json list = Json::array();
  for (const TransactionStep& step : steps) {
    Json value = value_from(step.changes() ? step.value : step.found_value.value_or(""));
    if (step.found_list) {
      value = Json::array();
      for (const std::string& element : *step.found_list) value.push_back(value_from(element));
    }
    const char* change = step.act == TransactionStep::Act::kAppend ? "append" : "w";
    list.push_back(Json::array({step.changes() ? change : "r", value_from(step.key), value}));
  }
  return to_line(list);
}

std::string value_text(const Operation& operation) {
  if (!operation.steps.empty()) return value_text(operation.steps);
  if (operation.amount != 0) return std::to_string(operation.amount);
  if (!operation.expected) return operation.argument;
  return to_line(Json::array({value_from(*operation.expected), value_from(operation.argument)}));
}

}  // namespace

EventKinds RecordsView::interests() {
  using enum EventKind;
  return EventKinds(kInvoke, kReturn, kProbe, kFaultBegin, kFaultEnd, kEnd, kChoice);
}

void RecordsView::follow(const TraceEvent& event) {
  if (std::exchange(followed_, event.index) == event.index) return;
  switch (event.kind) {
    case EventKind::kInvoke: return invoked(event);
    case EventKind::kReturn: return returned(event);
    case EventKind::kChoice: return follow_turns(event);
    case EventKind::kProbe:
      if (const auto* seen = payload_as<wire::Observation>(event)) {
        observations.push_back(
            {fact(event, "observes " + caption_of_record(event)), seen->name(), seen->value()});
      }
      return;
    case EventKind::kFaultBegin:
      open_faults_[event.id] = faults.size();
      faults.push_back({fact(event, std::string(event.name))});
      return;
    case EventKind::kFaultEnd:
      if (const auto open = open_faults_.extract(event.id))
        faults[open.mapped()].end = fact(event, fmt::format("{} ends", event.name));
      return;
    case EventKind::kEnd:
      last = fact(event, "the run ends");
      end = static_cast<RunEnd>(event.value);
      return;
    default: return;
  }
}

void RecordsView::invoked(const TraceEvent& event) {
  const Operation operation = entry_from(event).operation;
  open_operations_[event.id] = operations.size();
  const std::string words = event.bytes.empty() ? to_string(operation) : std::string(event.bytes);
  operations.push_back({.invoked = fact(event, "invokes " + words),
                        .function = operation.function,
                        .key = operation.key,
                        .value = value_text(operation),
                        .is_final = in_final_turns_.contains(event.node)});
}

void RecordsView::follow_turns(const TraceEvent& event) {
  if (event.name == sites::kTurnEvent && event.value == 1) in_final_turns_.insert(event.node);
  if (event.name != kLookAgainEvent) return;
  for (RecordedOperation& operation : operations)
    operation.is_superseded |= operation.is_final && operation.invoked.node == event.node;
}

void RecordsView::returned(const TraceEvent& event) {
  const auto open = open_operations_.extract(event.id);
  if (open.empty()) return;
  RecordedOperation& operation = operations[open.mapped()];
  const Response response = response_from(event);
  operation.outcome = response.outcome;
  operation.result = response.output;
  if (response.is_number) operation.result = std::to_string(response.number);
  if (!response.steps.empty()) operation.result = value_text(response.steps);
  operation.ended = fact(event, event.bytes.empty() ? fmt::format("{} {}", operation.function,
                                                                  to_string(response.outcome))
                                                    : std::string(event.bytes));
}

std::string RecordsView::name(NodeId node) const { return name_in_run(setup_, node); }

std::string RecordsView::name_with_role(NodeId node) const {
  const run::Role* const found = role_of(*setup_.scenario, node);
  if (found == nullptr || found->name().empty()) return name(node);
  return fmt::format("{} ({})", name(node), shown_name_of(*found));
}

std::string RecordsView::role(NodeId node) const {
  const run::Role* const found = role_of(*setup_.scenario, node);
  return found == nullptr ? "" : found->name();
}

}  // namespace seedbed::programs
