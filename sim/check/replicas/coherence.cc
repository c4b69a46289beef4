#include "sim/check/replicas/coherence.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/check/text.h"

namespace seedbed {
namespace {

// Bounds on the history retained per state. Replicas that are further apart are not compared.
constexpr size_t kMostValues = 256;
constexpr size_t kMostCauses = 4096;

std::string name_of(const ReplicaView& view) {
  return view.state.empty() ? "" : fmt::format(" of {}", view.state);
}

NodeId node_of(uint64_t source) { return NodeId{static_cast<uint32_t>(source)}; }

}  // namespace

uint64_t count_of(const StateVersion& version, uint64_t source) {
  const auto part = std::lower_bound(version.begin(), version.end(), source,
                                     [](const VersionPart& a, uint64_t b) { return a.source < b; });
  return part == version.end() || part->source != source ? 0 : part->count;
}

bool contains(const StateVersion& a, const StateVersion& b) {
  auto mine = a.begin();
  for (const VersionPart& part : b) {
    while (mine != a.end() && mine->source < part.source) ++mine;
    const bool known = mine != a.end() && mine->source == part.source;
    if ((known ? mine->count : 0) < part.count) return false;
  }
  return true;
}

StateVersion join(const StateVersion& a, const StateVersion& b) {
  StateVersion joined;
  joined.reserve(std::max(a.size(), b.size()));
  auto x = a.begin();
  auto y = b.begin();
  while (x != a.end() || y != b.end()) {
    if (y == b.end() || (x != a.end() && x->source < y->source)) {
      joined.push_back(*x++);
    } else if (x == a.end() || y->source < x->source) {
      joined.push_back(*y++);
    } else {
      joined.push_back({x->source, std::max(x->count, y->count)});
      ++x;
      ++y;
    }
  }
  return joined;
}

std::string to_string(const StateVersion& version) {
  std::string text;
  for (const VersionPart& part : version) {
    const std::string source =
        part.source == 0 ? "" : fmt::format("n{}: ", number(node_of(part.source)));
    text += fmt::format("{}{}{}", text.empty() ? "" : ", ", source, part.count);
  }
  return '{' + text + '}';
}

EventKinds CoherenceChecker::interests() const {
  EventKinds kinds(EventKind::kProbe, EventKind::kStart);
  if (coherence_.merged) kinds = kinds.with(EventKind::kReceive).with(EventKind::kDrop);
  return coherence_.made ? kinds.with(EventKind::kDurable) : kinds;
}

void CoherenceChecker::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kDrop && event.id == received_.id) received_.views.clear();
  if (!received_.views.empty()) merge_received();
  views_.clear();
  switch (event.kind) {
    case EventKind::kStart:  // durability checkers cover what survives a restart
      for (const auto* named : states_.in_order()) {
        State& state = states_.at(named->first);
        state.held.erase(event.node);
        state.merged.erase(event.node);
        const auto log = state.key_values.find(event.node);
        if (log != state.key_values.end()) log->second.add({}, true);
      }
      marks_.erase(event.node);
      break;
    case EventKind::kReceive: take_in(event); break;
    case EventKind::kDurable:
      event_ = &event;
      coherence_.made(event, &views_);
      for (const ReplicaView& view : views_) note_causes(view, &states_[view.state]);
      break;
    case EventKind::kProbe:
      if (coherence_.changed_views) {
        evaluated(coherence_.changed_views(event, &marks_[event.node], &views_));
      } else {
        coherence_.views(event, &views_);
      }
      for (const ReplicaView& view : views_) look(event, view);
      break;
    default: break;
  }
}

bool CoherenceChecker::contradict(const Seen& before, std::string what, const ReplicaView& now,
                                  std::string message, std::string expected) {
  std::vector<Fact> facts{{.event = before.event,
                           .time = before.time,
                           .node = before.node,
                           .text = std::move(what) + ' ' + to_string(before.version)}};
  const auto& merged = states_[now.state].merged;
  const auto told = merged.find(event_->node);
  if (told != merged.end() && told->second.event != before.event) {
    facts.push_back(
        {.event = told->second.event,
         .time = told->second.time,
         .node = event_->node,
         .text = fmt::format("is told by {} of {}{} alone", server_name(told->second.from),
                             to_string(told->second.version), name_of(now))});
  }
  facts.push_back(fact(*event_, "holds " + to_string(now.version) + name_of(now)));
  const std::string lacks = lacking(now.version, before.version);
  // Independent replicas name a state by its key; the state of a log has the name of a partition.
  std::vector<std::string> keys;
  if (coherence_.sources_are_replicas && !now.state.empty()) keys.push_back(now.state);
  violate(
      *event_, std::move(message), std::move(facts),
      {.actual = fmt::format("{} holds {}{}{}", server_name(event_->node), to_string(now.version),
                             name_of(now), lacks.empty() ? "" : ", without " + lacks),
       .expected = std::move(expected),
       .keys = std::move(keys)});
  return false;
}

std::string CoherenceChecker::lacking(const StateVersion& has, const StateVersion& needed) const {
  std::string text;
  for (const VersionPart& part : needed) {
    const uint64_t known = count_of(has, part.source);
    if (known >= part.count) continue;
    const std::string what = coherence_.in_words ? coherence_.in_words(part.source)
                             : part.source == 0
                                 ? std::string("entries")
                                 : fmt::format("updates of {}", server_name(node_of(part.source)));
    text +=
        fmt::format("{}{} {} (it knows of {})", text.empty() ? "" : ", ", part.count, what, known);
  }
  return text;
}

void CoherenceChecker::take_in(const TraceEvent& event) {
  received_.id = event.id;
  received_.by = {.event = event.index,
                  .time = event.time,
                  .node = event.node,
                  .version = {},
                  .from = event.peer};
  coherence_.merged(event, &received_.views);
}

void CoherenceChecker::merge_received() {
  for (const ReplicaView& view : received_.views) {
    Seen& merged = states_[view.state].merged[received_.by.node];
    StateVersion version = join(merged.version, view.version);
    merged = received_.by;
    merged.version = std::move(version);
  }
  received_.views.clear();
  marks_.erase(received_.by.node);  // an unchanged view may lack the merged state
}

void CoherenceChecker::look(const TraceEvent& event, const ReplicaView& view) {
  evaluated();
  event_ = &event;
  State& state = states_[view.state];
  position_.reset();
  if (view.past) {
    same_value(view, &state);
    return;
  }
  if (!view.changed.empty() || !state.key_values.empty()) {
    position_ = state.key_values[event.node].add(view.changed, view.replaces_all);
  }
  Seen& held = state.held[event.node];
  const bool unchanged = held.version == view.version && held.value == view.value;
  const auto merged = state.merged.find(event.node);
  if (unchanged && merged == state.merged.end()) return;
  if (!same_value(view, &state) || !has_causes(view, &state)) return;
  if (!contains(view.version, held.version)) {
    contradict(held, "held", view,
               fmt::format("{} went back from {} to {}{}", server_name(event.node),
                           to_string(held.version), to_string(view.version), name_of(view)),
               "all of " + to_string(held.version));
    return;
  }
  if (merged != state.merged.end()) {
    if (!contains(view.version, merged->second.version)) {
      contradict(
          merged->second, "was told of", view,
          fmt::format("{} holds {}{}, though it was told of {}", server_name(event.node),
                      to_string(view.version), name_of(view), to_string(merged->second.version)),
          "all of " + to_string(merged->second.version));
      return;
    }
    state.merged.erase(event.node);
  }
  take_down(view, &held);
}

// Assigns field by field, to reuse the memory of `seen`.
void CoherenceChecker::take_down(const ReplicaView& view, Seen* seen) const {
  seen->event = event_->index;
  seen->time = event_->time;
  seen->node = event_->node;
  seen->version = view.version;
  seen->value = view.value;
}

bool CoherenceChecker::same_value(const ReplicaView& view, State* state) {
  const auto [known, is_new] = state->values.try_emplace(view.version);
  if (is_new) {
    known->second = {.event = event_->index,
                     .time = event_->time,
                     .node = event_->node,
                     .version = {},
                     .value = view.value,
                     .position = position_};
    if (state->order.size() == kMostValues) {
      state->values.erase(state->order.front());
      state->order.pop_front();
    }
    state->order.push_back(view.version);
    return true;
  }
  if (known->second.value == view.value) return true;
  if (report_differing_key(known->second, view, *state)) return false;
  known->second.version = view.version;
  return contradict(known->second, "held another value at", view,
                    fmt::format("{} and {} are both at {}{}, and hold different values",
                                server_name(known->second.node), server_name(event_->node),
                                to_string(view.version), name_of(view)),
                    fmt::format("the state of {}, whose hash is {:016x}, and not one with {:016x}",
                                server_name(known->second.node), known->second.value, view.value));
}

bool CoherenceChecker::report_differing_key(const Seen& earlier, const ReplicaView& view,
                                            const State& state) {
  if (!earlier.position || !position_) return false;
  const auto before = state.key_values.find(earlier.node)->second.at(*earlier.position);
  const auto now = state.key_values.find(event_->node)->second.at(*position_);
  if (!before || !now) return false;
  const std::optional<DifferingKey> differing = differing_key(*before, *now);
  if (!differing) return report_equal_values(earlier, view);
  const auto holding = [&](const std::optional<std::string>& value) {
    return value ? fmt::format("{} = {}", differing->key, *value)
                 : fmt::format("no value for {}", differing->key);
  };
  const std::string first = holding(differing->first);
  const std::string second = holding(differing->second);
  const std::string version = to_string(view.version) + name_of(view);
  const std::string other = server_name(earlier.node);
  const std::string self = server_name(event_->node);
  violate(*event_,
          fmt::format("{} and {} are both at {}, but {} has {} and {} has {}", other, self, version,
                      other, first, self, second),
          {{.event = earlier.event,
            .time = earlier.time,
            .node = earlier.node,
            .text = fmt::format("has {} at {}", first, version)},
           fact(*event_, fmt::format("has {} at {}", second, version))},
          {.actual = fmt::format("{} has {}", self, second),
           .expected = fmt::format("{}, as on {}", first, other),
           .keys = {differing->key}});
  return true;
}

// The hashes differ but no listed value does. Reports the latest change as the likely cause.
bool CoherenceChecker::report_equal_values(const Seen& earlier, const ReplicaView& view) {
  if (view.changed.empty()) return false;
  const auto& [key, value] = view.changed.back();
  const std::string version = to_string(view.version) + name_of(view);
  const std::string other = server_name(earlier.node);
  const std::string self = server_name(event_->node);
  violate(
      *event_,
      fmt::format("{} and {} are both at {} and both have {} = {}, but their states have "
                  "different hashes",
                  other, self, version, key, value),
      {{.event = earlier.event,
        .time = earlier.time,
        .node = earlier.node,
        .text = fmt::format("has {} = {} at {}", key, value, version)},
       fact(*event_, fmt::format("changes {} to {}, and then has another hash", key, value))},
      {.actual = fmt::format("{} has {} = {} like {}, and another hash", self, key, value, other),
       .expected = "one hash: no key has different values, so the hashing or hidden state differs",
       .keys = {key}});
  return true;
}

bool CoherenceChecker::has_causes(const ReplicaView& view, State* state) {
  if (!coherence_.sources_are_replicas) return true;
  for (const VersionPart& part : view.version) {
    const NodeId node = node_of(part.source);
    if (node == event_->node) continue;
    const auto maker = state->held.find(node);
    if (maker != state->held.end() && count_of(maker->second.version, part.source) < part.count) {
      return contradict(
          maker->second, "holds only", view,
          fmt::format("{} holds {}{}, but {} has made no more than {} itself",
                      server_name(event_->node), to_string(view.version), name_of(view),
                      server_name(node), count_of(maker->second.version, part.source)),
          fmt::format("no more of {} than it has made", server_name(node)));
    }
    const auto cause = state->causes.find({part.source, part.count});
    if (!coherence_.causal || cause == state->causes.end()) continue;
    if (contains(view.version, cause->second.version)) continue;
    const std::string source = server_name(node);
    return contradict(cause->second, "made that update when it held", view,
                      fmt::format("{} holds {}{}: update {} of {} without what {} had seen, {}",
                                  server_name(event_->node), to_string(view.version), name_of(view),
                                  part.count, source, source, to_string(cause->second.version)),
                      "with that update all of " + to_string(cause->second.version));
  }
  if (coherence_.causal && !coherence_.made) note_causes(view, state);
  return true;
}

void CoherenceChecker::note_causes(const ReplicaView& view, State* state) {
  if (state->causes.size() >= kMostCauses) return;
  for (const VersionPart& part : view.version) {
    if (node_of(part.source) != event_->node) continue;
    const auto [cause, fresh] = state->causes.try_emplace({part.source, part.count});
    if (fresh) take_down(view, &cause->second);
  }
}

}  // namespace seedbed
