#include "sim/programs/checks/checker_input.h"

#include "sim/programs/records/values.h"
#include "sim/run/plan/nodes.h"

namespace seedbed::programs {
namespace {

double milliseconds_of(const Fact& fact) {
  return static_cast<double>(nanoseconds(fact.time)) / 1e6;
}

Json moment_json(const RecordsView& run, const Fact& fact) {
  return {{"event", number(fact.event)},
          {"ms", milliseconds_of(fact)},
          {"node", fact.node == kWorld ? Json() : Json(run.name(fact.node))}};
}

Json span_json(const RecordsView& run, const Fact& begin, const std::optional<Fact>& end) {
  Json span = moment_json(run, begin);
  span["end_event"] = end ? Json(number(end->event)) : Json();
  span["end_ms"] = end ? Json(milliseconds_of(*end)) : Json();
  return span;
}

Json operation_json(const RecordsView& run, const RecordedOperation& operation) {
  const bool is_ok = operation.outcome == Outcome::kOk;
  Json entry = span_json(run, operation.invoked, operation.ended);
  entry["f"] = operation.function;
  entry["key"] = value_from(operation.key);
  entry["value"] = value_from(operation.value);
  entry["outcome"] = operation.outcome == Outcome::kInfo ? "unknown" : to_string(operation.outcome);
  entry["result"] = is_ok ? value_from(operation.result.value_or(operation.value)) : Json();
  entry["error"] = is_ok ? Json() : value_from(operation.result.value_or(""));
  return entry;
}

}  // namespace

std::string checker_input(const RecordsView& run) {
  Json input{{"v", 1},
             {"completed", run.end == RunEnd::kCompleted},
             {"roles", nodes_by_role(run.setup())},
             {"history", Json::array()},
             {"observations", Json::array()},
             {"faults", Json::array()}};
  for (const RecordedOperation& operation : run.operations)
    input["history"].push_back(operation_json(run, operation));
  for (const RecordedObservation& observation : run.observations) {
    Json& entry = input["observations"].emplace_back(moment_json(run, observation.fact));
    entry["name"] = observation.name;
    entry["value"] = value_from(observation.value);
  }
  for (const RecordedFault& fault : run.faults)
    input["faults"].emplace_back(span_json(run, fault.begin, fault.end))["fault"] =
        fault.begin.text;
  return to_line(input);
}

}  // namespace seedbed::programs
