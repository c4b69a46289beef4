#include "protocols/crdt/checks/happened_before.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"

namespace seedbed::crdt {

void HappenedBefore::follow(const TraceEvent& event) {
  if (std::exchange(last_, event.index) == event.index) return;
  if (event.kind == EventKind::kDrop && event.id == received_) received_ = 0;
  take_in_received();
  if (event.kind == EventKind::kStart) {
    processes_.erase(event.node);
    indexes_.erase(event.node);
  } else if (event.kind == EventKind::kSend) {
    if (payload_as<wire::Gossip>(event) != nullptr) messages_[event.id] = processes_[event.node];
  } else if (event.kind == EventKind::kReceive) {
    received_ = event.id;
    receiver_ = event.node;
  } else if (const auto* made = payload_as<wire::Made>(event)) {
    Past& past = processes_[event.node];
    const Dot dot = dot_from(made->name());
    const VersionVector clock = version_from(made->clock());
    const auto [index, is_first] = indexes_.try_emplace(event.node, by_process_.size());
    if (is_first) by_process_.emplace_back();
    std::vector<size_t>& own = by_process_[index->second];
    positions_[dot] = updates_.size();
    updates_.push_back({updates_.size(), clock, past,
                        fact(event, fmt::format("makes update {} with the clock {}", to_string(dot),
                                                to_string(clock))),
                        index->second, own.size()});
    own.push_back(updates_.back().position);
    past.resize(by_process_.size());
    past[index->second] = own.size();
  }
}

const HappenedBefore::Update* HappenedBefore::find(const clocks::Dot& dot) const {
  const auto position = positions_.find(dot);
  return position == positions_.end() ? nullptr : &updates_[position->second];
}

void HappenedBefore::take_in_received() {
  const auto message = messages_.find(std::exchange(received_, 0));
  if (message == messages_.end()) return;
  const Past& more = message->second;
  Past& past = processes_[receiver_];
  past.resize(std::max(past.size(), more.size()));
  for (size_t i = 0; i < more.size(); ++i) past[i] = std::max(past[i], more[i]);
}

}  // namespace seedbed::crdt
