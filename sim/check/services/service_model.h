// The models of feeds, leases and job queues. Each is a set of rules that needs no search, so n
// operations and events take O(n log n) time. docs/reference/service_models.md lists the anomalies.
//
//   const ServiceModel& model = *find_service_model("feed");
//   const ServiceReading reading = read_service_operations(history, model.kind);
//   check_service(model, history, reading.operations).status();
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/workloads/outcome.h"
#include "sim/history/service_operation.h"

namespace seedbed {

struct ServiceObject;

struct ServiceModel {
  ServiceKind kind;
  std::string_view name;     // as --model and a scenario take it
  std::string_view check;    // the name of its check in a run
  std::string_view objects;  // what its histories speak of: "feeds"
  std::string_view judged;   // "order and completeness"
  std::string_view meaning;  // one line, for lists
  void (*rules)(const ServiceObject& object, WorkloadOutcome* outcome);
};

std::span<const ServiceModel> service_models();
// Returns nullptr if no service model has this name.
const ServiceModel* find_service_model(std::string_view name);
// The names of models() and of service_models().
std::vector<std::string> all_model_names();

// Judges each key separately. `operations` are those of `model` in `history`, in the order of their
// invocations. The history must have real-time order. The anomalies, and the operations that each
// cites, are in the order of time.
WorkloadOutcome check_service(const ServiceModel& model, const History& history,
                              std::span<const ServiceOperation> operations);

}  // namespace seedbed
