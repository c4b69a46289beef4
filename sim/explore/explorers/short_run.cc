#include "sim/explore/explorers/short_run.h"

#include <algorithm>

#include "sim/core/check.h"
#include "sim/explore/reproducer/roles.h"
#include "sim/run/defaults.h"
#include "sim/run/draw.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

constexpr int32_t kMinFaultWindowMs = 1500;
constexpr int32_t kMinOperations = 20;
constexpr size_t kSmallCluster = 3;

// `value` times part / whole, but not under `least` unless it was.
int32_t scaled(int32_t value, int32_t part, int32_t whole, int32_t least) {
  return std::min(value, std::max(least, static_cast<int32_t>(int64_t{value} * part / whole)));
}

void hurry(run::Workload& workload, int32_t factor) {
  if (!workload.has_think_ms()) return;
  run::Range& think = *workload.mutable_think_ms();
  think.set_min(think.min() / factor);
  think.set_max(std::max<int64_t>(think.max() / factor, std::min<int64_t>(think.max(), 1)));
}

bool is_valid(const Scenario& scenario) {
  try {
    validate(scenario, scenario.name);
    return true;
  } catch (const ConfigError&) {
    return false;
  }
}

}  // namespace

run::Script without_spare_servers(const Scenario& resolved) {
  run::Script script;
  const Setup setup = make_setup(resolved);
  if (setup.servers.size() <= kSmallCluster || subject_of(resolved).is_black_box) return script;
  const std::vector<NodeId> vital = resolved.protocol->survives(setup).vital;
  const NodeNames names(resolved);
  for (size_t count = setup.servers.size(); count > kSmallCluster; --count) {
    const NodeId last = setup.servers[count - 1];
    if (contains(vital, last) || !can_remove_server(resolved, script, last)) break;
    script.add_absent(names.name(last));
  }
  return script;
}

Scenario with_fewer_keys(Scenario resolved, int32_t keys) {
  if (VALUE_OR_DEFAULT(resolved.data.workload(), keys) <= keys) return resolved;
  Scenario fewer = resolved;
  fewer.data.mutable_workload()->set_keys(keys);
  forget_drawn(fewer, "workload.keys");
  return is_valid(fewer) ? fewer : resolved;
}

Scenario shortened(Scenario resolved, int32_t divisor, int32_t haste) {
  run::Scenario& data = resolved.data;
  const int32_t begin = VALUE_OR_DEFAULT(data.faults(), begin_ms);
  const int32_t whole = VALUE_OR_DEFAULT(data.faults(), end_ms) - begin;
  const int32_t part = scaled(whole, 1, divisor, kMinFaultWindowMs);
  if (part >= whole || has_setup_phase(data)) return resolved;
  data.mutable_faults()->set_end_ms(begin + part);
  const auto shorten = [&](run::Workload& workload) {
    workload.set_operations(
        scaled(VALUE_OR_DEFAULT(workload, operations), part * haste, whole, kMinOperations));
    hurry(workload, haste);
  };
  shorten(*data.mutable_workload());
  for (run::Component& component : *data.mutable_component()) {
    if (component.workload().has_operations()) shorten(*component.mutable_workload());
  }
  for (run::Dose& dose : *data.mutable_faults()->mutable_dose()) {
    dose.set_max_disk_operation(scaled(VALUE_OR_DEFAULT(dose, max_disk_operation), part, whole, 8));
    dose.set_max_message(scaled(VALUE_OR_DEFAULT(dose, max_message), part, whole, 8));
  }
  forget_drawn(resolved, "faults.end_ms");
  forget_drawn(resolved, "workload.operations");
  if (haste > 1) forget_drawn(resolved, "workload.think_ms");
  return resolved;
}

}  // namespace seedbed
