// Story: events made by hand, for checks to judge.
//
//   Story story;
//   story.at(100ms).sends<wire::TimeoutNow>(NodeId{1}, NodeId{2}, [](auto& told) { ... });
//   story.judge(make_lease_exclusion()).message
#pragma once

#include <memory>
#include <vector>

#include "sim/check/checker.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"
#include "sim/world/message.h"

namespace seedbed::raft {

class Story {
 public:
  // Sets the time of the following events.
  Story& at(Duration time) {
    now_ = kStart + time;
    return *this;
  }
  template <class M, class Fill>
  void says(NodeId node, Fill fill) {
    carry<M>({.kind = EventKind::kProbe, .node = node}, fill);
  }
  template <class M, class Fill>
  void sends(NodeId from, NodeId to, Fill fill) {
    carry<M>({.kind = EventKind::kSend, .node = from, .peer = to}, fill);
  }
  // Adds both the send and the delivery of a message.
  template <class M, class Fill>
  void reaches(NodeId from, NodeId to, Fill fill) {
    sends<M>(from, to, fill);
    TraceEvent received = events_.back();
    received.kind = EventKind::kReceive;
    received.value = 0;
    std::swap(received.node, received.peer);
    add(received);
  }

  void invokes(NodeId client, uint64_t id, const Operation& operation) {
    carry<history::Operation>({.kind = EventKind::kInvoke, .node = client, .id = id},
                              [&](history::Operation& payload) { store(operation, &payload); });
    events_.back().name = operation.function;  // which must outlive the story
  }
  void returns(NodeId client, uint64_t id, const Response& response) {
    carry<history::Operation>({.kind = EventKind::kReturn, .node = client, .id = id},
                              [&](history::Operation& payload) { store(response, &payload); });
    events_.back().value = static_cast<uint64_t>(response.outcome);
  }

  // As in a run, the checker is shown no more than it asks for.
  CheckResult judge(std::unique_ptr<Checker> checker) const {
    for (const TraceEvent& event : events_) {
      if (asks_for(*checker, event)) checker->on_event(event);
    }
    checker->finish();
    return checker->result();
  }

 private:
  static bool asks_for(const Checker& checker, const TraceEvent& event) {
    constexpr EventKinds kWithTopic(EventKind::kSend, EventKind::kReceive, EventKind::kProbe);
    if (!checker.interests().contains(event.kind)) return false;
    return !kWithTopic.contains(event.kind) ||
           checker.needs({event.kind, type_described_by(*event.payload->GetDescriptor()).hash});
  }
  template <class M, class Fill>
  void carry(TraceEvent event, Fill fill) {
    auto payload = std::make_unique<M>();
    fill(*payload);
    event.value = message_type<M>().hash;
    event.payload = payload.get();
    payloads_.push_back(std::move(payload));
    add(event);
  }
  void add(TraceEvent event) {
    event.index = EventIndex{events_.size() + 1};
    event.time = now_;
    events_.push_back(event);
  }

  Time now_{};
  std::vector<std::unique_ptr<google::protobuf::Message>> payloads_;
  std::vector<TraceEvent> events_;
};

}  // namespace seedbed::raft
