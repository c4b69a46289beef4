#include "protocols/calvin/core/sequencer.h"

#include <algorithm>

namespace seedbed::calvin {

bool Sequencer::knows(const RequestName& name) const {
  return in_flight_.contains(name) ||
         std::any_of(waiting_.begin(), waiting_.end(),
                     [&](const Waiting& one) { return one.request.name == name; });
}

void Sequencer::add(NodeTime now, const Request& request) {
  if (!knows(request.name)) waiting_.push_back({.request = request, .since = now, .sent = {}});
}

Batch Sequencer::close(NodeTime now) { return take(now, NodeTime::min()); }

Batch Sequencer::to_hand_in(NodeTime now) { return take(now, now - options_.again); }

Batch Sequencer::take(NodeTime now, NodeTime sent_before) {
  std::erase_if(waiting_, [&](const Waiting& one) {
    // A restart in a proposed batch must stay known, or the leader would sequence it a second time.
    const bool is_proposed_restart = one.request.name.restarts > 0 && one.sent;
    return !is_proposed_restart && now - one.since > options_.patience;
  });
  Batch batch;
  for (Waiting& one : waiting_) {
    if (one.sent && *one.sent > sent_before) continue;
    one.sent = now;
    batch.push_back(one.request);
  }
  return batch;
}

bool Sequencer::has_new() const {
  return std::any_of(waiting_.begin(), waiting_.end(),
                     [](const Waiting& one) { return !one.sent; });
}

void Sequencer::begin_again() {
  std::erase_if(waiting_, [](const Waiting& one) { return one.request.name.restarts > 0; });
  for (Waiting& one : waiting_) one.sent.reset();
}

void Sequencer::in_order(Epoch epoch, const Batch& batch) {
  for (const Request& request : batch) {
    in_flight_[request.name] = epoch;
    if (!options_.rules.forgets_what_is_in_order()) continue;
    std::erase_if(waiting_, [&](const Waiting& one) { return one.request.name == request.name; });
  }
}

void Sequencer::done_through(Epoch epoch) {
  in_flight_.erase_if([&](const auto& one) { return one.second <= epoch; });
}

}  // namespace seedbed::calvin
