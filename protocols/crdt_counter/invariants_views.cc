#include "protocols/crdt_counter/invariants_views.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "protocols/crdt_counter/crdt_counter.pb.h"
#include "sim/check/payload.h"
#include "sim/core/hash.h"

namespace seedbed::crdt_counter {

namespace {

// Each count of a replica goes its own way: what it has added, what it has taken, and what it has
// given to each of the others.
uint64_t source(uint32_t replica, uint64_t what) { return what << 32 | replica; }

void add(ReplicaView& view, uint32_t replica, uint64_t what, uint64_t count) {
  if (count == 0) return;
  view.version.push_back({source(replica, what), count});
  view.value += mix(source(replica, what), count);
}

void add_views(const CountersField& counters, ReplicaViews* to) {
  for (const Counter& counter : counters) {
    ReplicaView& view = to->emplace_back();
    view.state.append(counter.key());
    view.version.reserve(2 * counter.entries_size() + counter.gifts_size());
    for (const Entry& entry : counter.entries()) add(view, entry.replica(), 0, entry.added());
    for (const Entry& entry : counter.entries()) add(view, entry.replica(), 1, entry.taken());
    for (const Gift& gift : counter.gifts()) add(view, gift.from(), 2 + gift.to(), gift.amount());
    if (!std::is_sorted(view.version.begin(), view.version.end())) {
      std::sort(view.version.begin(), view.version.end());
    }
  }
}

StateVersion version_of(const PNCounter& counter) {
  StateVersion version;
  version.reserve(entries_of(counter));
  const auto add_all = [&](const GCounter& counts, uint64_t what) {
    for (const auto& [replica, count] : counts.entries()) {
      version.push_back({source(number(replica), what), count});
    }
  };
  add_all(counter.added(), 0);
  add_all(counter.taken(), 1);
  for (const auto& [to, given] : counter.rights().given()) add_all(given, 2 + number(to));
  return version;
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
  std::map<std::string_view, StateVersion> all;
  for (const auto& [key, counter] : own.learned) {
    all.emplace_hint(all.end(), key, version_of(counter));
  }
  for (const auto& [key, counter] : own.counters) {
    StateVersion& version = all[key];
    version = join(version, version_of(counter));
  }
  for (auto& [key, version] : all) {
    uint64_t value = 0;
    for (const VersionPart& part : version) value += mix(part.source, part.count);
    to->push_back({.state = std::string(key), .version = std::move(version), .value = value});
  }
}

}  // namespace seedbed::crdt_counter
