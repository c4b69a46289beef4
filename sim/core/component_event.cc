#include "sim/core/component_event.h"

#include <algorithm>

namespace seedbed {
namespace {

constexpr EventKinds kNamedByPath(EventKind::kDiskSubmit, EventKind::kDiskComplete,
                                  EventKind::kDurable);
constexpr EventKinds kNamedWithPrefix(EventKind::kSend, EventKind::kReceive, EventKind::kDrop,
                                      EventKind::kProbe, EventKind::kReached, EventKind::kInvoke,
                                      EventKind::kReturn);

}  // namespace

bool can_belong_to_component(EventKind kind) {
  return kNamedByPath.contains(kind) || kNamedWithPrefix.contains(kind);
}

bool belongs_to_component(std::string_view component, EventKind kind, std::string_view name) {
  if (!can_belong_to_component(kind) || !name.starts_with(component)) return false;
  name.remove_prefix(component.size());
  if (kNamedByPath.contains(kind)) return name.empty() || name.front() == '/';
  return name.starts_with(kComponentSeparator);
}

std::optional<TraceEvent> within_component(std::string_view component, const TraceEvent& event) {
  if (!belongs_to_component(component, event.kind, event.name)) return std::nullopt;
  TraceEvent own = event;
  own.name.remove_prefix(std::min(component.size() + 1, own.name.size()));
  if (event.kind == EventKind::kSend || event.kind == EventKind::kProbe) {
    own.value = unscoped_hash(hash_bytes(component), event.value);
  } else if (event.kind == EventKind::kReached) {
    own.id = unscoped_hash(hash_bytes(component), event.id);
  }
  return own;
}

}  // namespace seedbed
