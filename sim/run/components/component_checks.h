// Checks of one component. They see the run as if the component were alone in it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/components/components.h"

namespace seedbed {

// The probe that a component's client reaches when all its operations have ended.
inline constexpr ProbeName kClientFinished("client finished");

// Selects the events of one component, and removes its prefix from them.
class ComponentFilter {
 public:
  explicit ComponentFilter(const Component& component);

  // Nothing if the event belongs to another component, or to a node that this one does not have.
  std::optional<TraceEvent> select(const TraceEvent& event) const;
  // What the component calls a topic, if the topic is one of its own.
  Topic unscoped(Topic topic) const;

 private:
  bool has_node(NodeId node) const;

  std::string name_;
  uint64_t name_hash_;
  std::vector<NodeId> nodes_;  // sorted
};

// Shows `inner` the events of the component, and reports its result as "COMPONENT:NAME".
std::unique_ptr<Checker> check_within(const Component& component, std::unique_ptr<Checker> inner);

inline constexpr std::string_view kEnoughOperations = "EnoughOperations";

// Inconclusive if too few operations of the component's own clients ended ok: the work of other
// components must not hide that.
std::unique_ptr<Checker> make_enough_operations(const Component& component);

}  // namespace seedbed
