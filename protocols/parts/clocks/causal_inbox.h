// CausalInbox: the delay queue of a causal broadcast. It buffers an update until its causal
// predecessors have been delivered, however the network reorders messages.
//
//   CausalInbox<Update> inbox;
//   inbox.hold(update);                                   // a predecessor is missing
//   const auto is_ready = [&](const Update& held) { return store.is_ready_for(held); };
//   while (auto update = inbox.next(is_ready)) {
//     store.apply(*update);
//   }
//
// A missing predecessor may have been lost. The inbox does not request it: the inbox's owner sends
// its version vector to its peers, which reply with the updates that it lacks.
//
// Birman, Schiper, Stephenson: "Lightweight Causal and Atomic Group Multicast", ACM TOCS 1991.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "protocols/parts/clocks/dot.h"

namespace seedbed::clocks {

// `Update` must have a member `dot`, its unique id.
template <class Update>
class CausalInbox {
 public:
  // The inbox holds at most `room` updates. It drops further ones, which must be sent again.
  explicit CausalInbox(size_t room = 1024) : room_(room) {}

  // Buffers `update`. Returns false if it is already buffered or the inbox is full.
  bool hold(Update update) {
    if (held_.size() >= room_) return false;
    const Dot dot = update.dot;
    return held_.emplace(dot, std::move(update)).second;
  }

  // Removes and returns a buffered update that satisfies `is_ready`; nullopt if none does.
  template <class IsReady>
  std::optional<Update> next(IsReady is_ready) {
    const auto place = std::find_if(held_.begin(), held_.end(),
                                    [&](const auto& held) { return is_ready(held.second); });
    if (place == held_.end()) return std::nullopt;
    Update update = std::move(place->second);
    held_.erase(place);
    return update;
  }

  size_t size() const { return held_.size(); }

 private:
  size_t room_;
  std::map<Dot, Update> held_;
};

}  // namespace seedbed::clocks
