// Synchronisation with a replica that lacks pruned updates. It receives only the objects whose
// hashes differ, not the full state.
#include <algorithm>
#include <utility>

#include "protocols/crdt/core/summary.h"
#include "protocols/crdt/replica.h"

namespace seedbed::crdt {
namespace {

void store(const Summary& summary, wire::Gossip* gossip) {
  for (const auto& [key, hash] : summary) {
    wire::Object& object = *gossip->add_summary();
    object.set_key(key);
    object.set_hash(hash);
  }
  // An empty entry distinguishes the summary of an empty store from an absent summary.
  if (summary.empty()) gossip->add_summary();
}

Summary summary_from(const wire::Gossip& gossip) {
  Summary summary;
  for (const wire::Object& object : gossip.summary()) {
    if (!object.key().empty()) summary[object.key()] = object.hash();
  }
  return summary;
}

}  // namespace

void Replica::add_summary(wire::Gossip* gossip) const {
  env_.reached("crdt.told_summary");
  store(summary_of(shown_), gossip);
}

void Replica::ask_for_differences(NodeId peer, const wire::Gossip& summary) {
  wire::Gossip request;
  request.set_self(clocks::number(self_));
  for (std::string& key : differing(summary_of(shown_), summary_from(summary))) {
    request.add_wanted(std::move(key));
  }
  // The versions can differ although all objects are equal. An empty key requests the version only.
  if (request.wanted_size() == 0) request.add_wanted("");
  send(peer, std::move(request));
}

void Replica::send_objects(NodeId peer, const wire::Gossip& request) {
  env_.reached("crdt.told_objects");
  wire::Gossip objects;
  objects.set_self(clocks::number(self_));
  *objects.mutable_wanted() = request.wanted();
  store(summary_of(shown_), &objects);
  wire::State all;
  store(shown_, &all);
  const auto is_wanted = [&](std::string_view path) {
    return std::find(request.wanted().begin(), request.wanted().end(), outermost(path)) !=
           request.wanted().end();
  };
  wire::State& state = *objects.mutable_state();
  *state.mutable_seen() = all.seen();
  for (wire::Place& place : *all.mutable_places()) {
    if (is_wanted(place.path())) *state.add_places() = std::move(place);
  }
  for (wire::TextPlace& place : *all.mutable_texts()) {
    if (is_wanted(place.path())) *state.add_texts() = std::move(place);
  }
  send(peer, std::move(objects));
}

std::optional<Store> Replica::state_in(const wire::Gossip& gossip) const {
  Store state = store_from(gossip.state(), options_.rules);
  if (gossip.summary_size() == 0) return state;
  std::optional<Store> whole = completed(state, {gossip.wanted().begin(), gossip.wanted().end()},
                                         summary_from(gossip), shown_);
  if (!whole) env_.reached("crdt.objects_changed_meanwhile");
  return whole;
}

}  // namespace seedbed::crdt
