#include "sim/report/component_focus.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "sim/core/component_event.h"
#include "sim/run/roles/kit_role.h"

namespace seedbed {
namespace {

std::set<std::string_view> connected_components(const std::vector<ComponentSpec>& components,
                                                std::string_view first) {
  std::set<std::string_view> connected{first};
  for (size_t known = 0; known < connected.size();) {
    known = connected.size();
    for (const ComponentSpec& user : components) {
      for (const std::string& used : user.uses) {
        if (connected.contains(user.name) || connected.contains(used)) {
          connected.insert({user.name, used});
        }
      }
    }
  }
  return connected;
}

}  // namespace

ComponentFocus::ComponentFocus(const ReportInput& whole) : input_(whole) {
  const ComponentSpec* deciding = component_of(whole.protocol, whole.result.reason_check);
  if (deciding == nullptr && std::ranges::count(whole.parts, kShownKitRole) < 2) return;
  const auto shown = connected_components(
      whole.protocol.components, deciding == nullptr ? std::string_view() : deciding->name);
  const auto is_kit_client = [&](NodeId node) {
    return number(node) > whole.servers && number(node) < whole.parts.size() &&
           whole.parts[number(node)] == kShownKitRole;
  };
  std::map<EventIndex, EventIndex> shown_cause;  // of each event that is left out
  for (StoredEvent event : whole.events) {
    if (const auto hidden = shown_cause.find(event.cause); hidden != shown_cause.end()) {
      event.cause = hidden->second;
    }
    const auto owns = [&](std::string_view component) {
      return belongs_to_component(component, event.kind, event.name);
    };
    const bool is_shown =
        deciding == nullptr
            ? !is_kit_client(event.node) || !is_kit_client(event.peer)
            : !can_belong_to_component(event.kind) || std::ranges::any_of(shown, owns);
    if (is_shown) {
      events_.push_back(event);
    } else {
      shown_cause[event.index] = event.cause;
    }
  }
  input_.events = events_;
}

}  // namespace seedbed
