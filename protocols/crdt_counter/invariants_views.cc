#include "protocols/crdt_counter/invariants_views.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/crdt_counter/crdt_counter.pb.h"
#include "sim/check/payload.h"
#include "sim/core/hash.h"

namespace seedbed::crdt_counter {

namespace {

// Each count of a replica goes its own way: what it has added, what it has taken, and what it has
// given to each of the others.
uint64_t source(uint32_t replica, uint64_t what) { return what << 32 | replica; }

void add_views(const google::protobuf::RepeatedPtrField<Counter>& counters, ReplicaViews* to) {
  for (const Counter& counter : counters) {
    ReplicaView view{.state = counter.key()};
    view.version.reserve(2 * counter.entries_size() + counter.gifts_size());
    const auto add = [&](uint32_t replica, uint64_t what, uint64_t count) {
      if (count == 0) return;
      view.version.push_back({source(replica, what), count});
      view.value += mix(source(replica, what), count);
    };
    for (const Entry& entry : counter.entries()) {
      add(entry.replica(), 0, entry.added());
      add(entry.replica(), 1, entry.taken());
    }
    for (const Gift& gift : counter.gifts()) add(gift.from(), 2 + gift.to(), gift.amount());
    std::sort(view.version.begin(), view.version.end());
    to->push_back(std::move(view));
  }
}

}  // namespace

std::string source_in_words(uint64_t source) {
  const auto replica = static_cast<uint32_t>(source);
  const uint64_t what = source >> 32;
  if (what >= 2) return fmt::format("given by n{} to n{}", replica, what - 2);
  return fmt::format("{} by n{}", what == 0 ? "added" : "taken", replica);
}

void views_of(const TraceEvent& event, ReplicaViews* to) {
  const auto* report = payload_as<StateReport>(event);
  if (report != nullptr) add_views(report->counters(), to);
}

void merged_of(const TraceEvent& event, ReplicaViews* to) {
  const auto* gossip = received_as<Gossip>(event);
  if (gossip != nullptr) add_views(gossip->counters(), to);
}

void saved_of(SavedStates* saved, const TraceEvent& event, ReplicaViews* to) {
  saved->follow(event);
  if (event.name != kOwnFile) return;  // the file gets its name when it is whole
  const OwnState& own = saved->of(event.node);
  Counters all = own.learned;
  merge(all, own.counters);
  StateReport report;
  store(all, report.mutable_counters());
  add_views(report.counters(), to);
}

}  // namespace seedbed::crdt_counter
