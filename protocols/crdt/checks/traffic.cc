#include "protocols/crdt/checks/traffic.h"

#include <fmt/format.h>

#include <string_view>

#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {

bool Acknowledgements::needs(Topic topic) { return is_about<wire::Gossip, wire::Shown>(topic); }

void Acknowledgements::follow(const TraceEvent& event) {
  if (std::exchange(last_, event.index) == event.index && event.index != kNoEvent) return;
  if (event.kind == EventKind::kStart) {
    listens_[event.node] = false;
    heard_.erase_if([&](const auto& heard) { return heard.first.first == event.node; });
  } else if (event.kind == EventKind::kProbe) {
    if (payload_as<wire::Shown>(event) != nullptr) listens_[event.node] = true;
  } else if (event.kind == EventKind::kReceive) {
    if (!listens_[event.node]) return;
    const auto* gossip = payload_if<wire::Gossip>(event);
    if (gossip == nullptr || !gossip->has_durable()) return;
    Heard& heard = heard_[{event.node, event.peer}];
    if (heard.name != gossip->self()) heard = {gossip->self(), {}};
    merge(gossip->durable(), &heard.version);
  }
}

void ToldOnlyNews::on_event(const TraceEvent& event) {
  acknowledgements_->follow(event);
  if (event.kind != EventKind::kSend) return;
  const auto* gossip = payload_as<wire::Gossip>(event);
  if (gossip == nullptr) return;
  evaluated();
  if (gossip->updates().empty()) return;
  const clocks::VersionVector& acknowledged = acknowledgements_->heard_by_sender(event);
  for (const wire::Update& update : gossip->updates()) {
    const clocks::Dot dot = dot_from(update.name());
    if (!acknowledged.contains(dot)) continue;
    const std::string what = to_string(dot);
    violate(event,
            fmt::format("n{} sends n{} the update {}, which n{} had acknowledged",
                        number(event.node), number(event.peer), what, number(event.peer)),
            {fact(event, "sends " + what)},
            {.actual = what + " is sent again",
             .expected = "only updates that the peer lacks",
             .decided = {}});
    return;
  }
}

}  // namespace seedbed::crdt
