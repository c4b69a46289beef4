#include "sim/run/protocol.h"

#include <google/protobuf/empty.pb.h>

#include <algorithm>

#include "sim/core/component_event.h"
#include "sim/fault/catalogue.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

std::string_view to_string(Guarantee guarantee) {
  switch (guarantee) {
    case Guarantee::kCoherence: return "coherence";
    case Guarantee::kIsolation: return "isolation";
    case Guarantee::kDurability: break;
  }
  return "durability";
}

std::string_view to_string(Evidence evidence) {
  return evidence == Evidence::kClients ? "clients" : "world";
}

const google::protobuf::Message& options_of(const ProtocolSpec& protocol) {
  if (protocol.default_options != nullptr) return *protocol.default_options;
  return google::protobuf::Empty::default_instance();
}

const ComponentSpec* component_of(const ProtocolSpec& protocol, std::string_view name) {
  const size_t end = name.find(kComponentSeparator);
  for (const ComponentSpec& component : protocol.components) {
    if (end != std::string_view::npos && name.substr(0, end) == component.name) return &component;
  }
  return nullptr;
}

const WorkloadSpec* own_workload(const ProtocolSpec& protocol, std::string_view name) {
  for (const WorkloadSpec& workload : protocol.own_workloads) {
    if (workload.name == name) return &workload;
  }
  return nullptr;
}

ProtocolSpec judged_by(Evidence evidence, ProtocolSpec protocol) {
  std::erase_if(protocol.checks,
                [&](const CheckSpec& check) { return check.evidence != evidence; });
  return protocol;
}

bool understands(const ProtocolSpec& protocol, const FaultInfo& fault) {
  if (fault.group == FaultGroup::kApplication) return subject_of(protocol).has_own_io;
  if (fault.order.empty()) return true;
  const std::vector<std::string>& orders = protocol.orders;
  return std::find(orders.begin(), orders.end(), fault.order) != orders.end();
}

}  // namespace seedbed
