#include "protocols/crdt/checks/shown_states.h"

#include "protocols/crdt/checks/true_history.h"
#include "protocols/crdt/core/value_text.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {
namespace {

std::string initial_value(const std::string& key) { return TrueHistory().value(key, {}); }

}  // namespace

std::string ShownState::value(const std::string& key) const {
  const auto place = values.find(key);
  return place == values.end() ? initial_value(key) : place->second;
}

void ShownStates::follow(const TraceEvent& event) {
  if (event.index == last_ && event.index != kNoEvent) return;
  last_ = event.index;
  latest_ = nullptr;
  if (event.kind == EventKind::kStart) states_.erase(event.node);
  if (event.kind != EventKind::kProbe) return;
  const auto* shown = payload_as<wire::Shown>(event);
  if (shown == nullptr) return;
  latest_ = shown;
  ShownState& state = states_[event.node];
  state.seen = version_from(shown->seen());
  for (const wire::Object& object : shown->objects()) {
    if (is_untouched(object.value()) && object.value() == initial_value(object.key())) {
      state.values.erase(object.key());
    } else {
      state.values[object.key()] = object.value();
    }
  }
}

const ShownState& ShownStates::of(NodeId replica) const {
  static const ShownState kNothing;
  const auto place = states_.find(replica);
  return place == states_.end() ? kNothing : place->second;
}

}  // namespace seedbed::crdt
