#include "sim/core/event_stream.h"

namespace seedbed {

void EventStream::watch(EventSink& sink) {
  const EventKinds kinds = sink.interests();
  for (int kind = 1; kind < kEventKinds; ++kind) {
    if (!kinds.contains(static_cast<EventKind>(kind))) continue;
    Watchers& watchers = watchers_[static_cast<size_t>(kind)];
    watchers.alone = watchers.all.empty() ? &sink : nullptr;
    watchers.all.push_back(&sink);
    interests_ |= 1u << kind;
  }
  audiences_.clear();
}

const EventStream::Sinks& EventStream::gather_audience(Topic topic) {
  Sinks& sinks = audiences_[{topic.type, static_cast<uint64_t>(topic.kind)}];
  for (EventSink* sink : watchers_[static_cast<size_t>(topic.kind)].all) {
    if (sink->needs(topic)) sinks.push_back(sink);
  }
  return sinks;
}

inline const EventStream::Sinks& EventStream::audience(Topic topic) {
  if (topic.type == 0) return watchers_[static_cast<size_t>(topic.kind)].all;
  const Sinks* known = audiences_.find({topic.type, static_cast<uint64_t>(topic.kind)});
  return known != nullptr ? *known : gather_audience(topic);
}

void EventStream::show(const TraceEvent& event, uint64_t type) {
  for (EventSink* sink : audience({event.kind, type})) sink->on_event(event);
}

}  // namespace seedbed
