// Narration: the events of a run as sentences that stand alone, with the contents of messages. The
// sentences have no ids, so those of two runs can be compared.
//
//   Narration story(scenario, until);
//   replay(runner, reproducer, {.watchers = {&story}});
//   story.line(event)   // "1.259114 s  n2 receives Vote from n5: t2 [a duplicate]"
#pragma once

#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/report/event_log.h"
#include "sim/report/event_words.h"
#include "sim/run/scenario.h"

namespace seedbed {

class Narration final : public EventSink {
 public:
  // Events after `until` are ignored.
  Narration(const Scenario& resolved, Time until);

  void on_event(const TraceEvent& event) override;

  std::span<const StoredEvent> events() const { return log_.events(); }
  // Null if the event is not stored.
  const StoredEvent* find(EventIndex index) const;
  const StoredEvent* cause_of(const StoredEvent& event) const;
  // The send of a message that is received or dropped; null for other events.
  const StoredEvent* send_of(const StoredEvent& event) const;
  const std::string& name_of(NodeId node) const { return names_.at(number(node)); }
  const std::vector<std::string>& names() const { return names_; }

  // What the event is about: the content of its message, probe, write or operation.
  std::string body(const StoredEvent& event) const;
  // False for the probes that a diagram leaves out.
  bool is_drawn(const StoredEvent& event) const;
  std::string sentence(const StoredEvent& event) const;
  // The time, the sentence and its circumstances: a late message, a write that is not durable yet.
  std::string line(const StoredEvent& event) const;

 private:
  void follow_disk(const TraceEvent& event);
  std::string circumstances(const StoredEvent& event) const;

  const Time until_;
  const bool has_captions_;
  const std::vector<std::string> names_;
  EventLog log_;
  EventWords words_;
  std::map<EventIndex, std::string> texts_;  // what `words_` says, where `log_` says too little
  std::map<uint64_t, EventIndex> sends_;     // by the id of the message
  std::map<uint64_t, EventIndex> invocations_;
  // By node and path: since when a write waits to become durable.
  std::map<NodeId, std::map<std::string, Time>> unsynced_;
  std::map<EventIndex, std::string> disk_notes_;
  std::map<NodeId, std::vector<EventIndex>> starts_;
};

// "1.259114 s".
std::string microseconds_text(Time time);

}  // namespace seedbed
