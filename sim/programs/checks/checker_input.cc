#include "sim/programs/checks/checker_input.h"

#include <functional>
#include <map>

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

Json input_json(const RecordsView& run) {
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
  return input;
}

constexpr int64_t kForgedAmount = 1'000'000;

// Each number is larger, and no text or truth is as it was.
void inflate(Json& value) {
  if (value.is_structured()) {
    for (Json& part : value) inflate(part);
  } else if (value.is_number_integer()) {
    value = static_cast<int64_t>(value.get<uint64_t>() + kForgedAmount);
  } else if (value.is_number()) {
    value = value.get<double>() + kForgedAmount;
  } else if (value.is_boolean()) {
    value = !value.get<bool>();
  } else {
    value = (value.is_string() ? value.get<std::string>() : "") + "forged";
  }
}

// Each number is negative, and each list and text is gone.
void deflate(Json& value) {
  if (value.is_object()) {
    for (Json& part : value) deflate(part);
  } else if (value.is_number()) {
    value = -kForgedAmount;
  } else {
    value = value.is_array() ? Json::array() : Json();
  }
}

// `forge` gets each result with its function, and each observation with its name.
std::string forged(Json input, const std::function<void(const Json& kind, Json& value)>& forge) {
  for (Json& operation : input["history"]) {
    if (operation["outcome"] == "ok") forge(operation["f"], operation["result"]);
  }
  for (Json& observation : input["observations"]) forge(observation["name"], observation["value"]);
  return to_line(input);
}

}  // namespace

std::string checker_input(const RecordsView& run) { return to_line(input_json(run)); }

std::vector<std::string> forged_checker_inputs(const RecordsView& run) {
  const Json input = input_json(run);
  std::map<Json, Json> first;
  const auto repeat_first = [&](const Json& kind, Json& value) {
    value = first.try_emplace(kind, value).first->second;
  };
  const auto double_lists = [](const Json& /*kind*/, Json& value) {
    const Json elements = value;
    if (value.is_array()) value.insert(value.end(), elements.begin(), elements.end());
  };
  return {forged(input, repeat_first), forged(input, double_lists),
          forged(input, [](const Json& /*kind*/, Json& value) { inflate(value); }),
          forged(input, [](const Json& /*kind*/, Json& value) { deflate(value); })};
}

}  // namespace seedbed::programs
