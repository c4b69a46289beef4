// A Perfetto trace: track descriptors and track events, in protobuf's wire format. The field
// numbers are those of protos/perfetto/trace in Perfetto's repository.
//
// Invariants:
//   1. A track is described before its first use, and after its parent.
//   2. The slices of one track do not overlap. Overlapping intervals go to further tracks of the
//      same name, which Perfetto shows as one.
//   3. A flow has one source and one end, so each copy of a message has its own.
#include <google/protobuf/unknown_field_set.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/report/export/run_format.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

constexpr size_t kPerfettoNameColumns = 200;

// A protobuf message, built field by field.
class WireMessage {
 public:
  WireMessage& add(int field, uint64_t value) {
    fields_.AddVarint(field, value);
    return *this;
  }
  WireMessage& add(int field, const std::string& text) {
    fields_.AddLengthDelimited(field, text);
    return *this;
  }
  WireMessage& add(int field, const WireMessage& message) { return add(field, message.bytes()); }
  void add_fixed(int field, uint64_t value) { fields_.AddFixed64(field, value); }
  std::string bytes() const {
    std::string text;
    (void)fields_.SerializeToString(&text);
    return text;
  }

 private:
  google::protobuf::UnknownFieldSet fields_;
};

class PerfettoWriter {
 public:
  explicit PerfettoWriter(const ExportedRun& run) : run_(run) {}

  std::string write() {
    const Time begin = run_.events.empty() ? kStart : run_.events.front().time;
    root_ = add_track(0, run_.title, 0);
    add_note(begin, run_.verdict);
    for (const std::string& part : run_.left_out) add_note(begin, "left out: " + part);
    for (const ExportedEvent& event : run_.events) {
      if (event.kind == EventKind::kSend) flows_.try_emplace(event.index);
      if (const auto send = flows_.find(event.send); send != flows_.end())
        send->second.push_back(number(event.index));
    }
    for (const ExportedEvent& event : run_.events) add_instant(event);
    if (run_.events.empty()) return std::move(trace_);
    for (const ExportedInterval& interval : run_.intervals) add_slice(interval);
    return std::move(trace_);
  }

 private:
  enum TraceField { kPacket = 1 };
  enum PacketField {
    kTimestamp = 8,
    kSequenceId = 10,
    kTrackEvent = 11,
    kSequenceFlags = 13,
    kTrackDescriptor = 60
  };
  enum TrackField { kUuid = 1, kTrackName = 2, kParent = 5, kChildOrdering = 11, kRank = 12 };
  enum EventField {
    kAnnotation = 4,
    kType = 9,
    kTrack = 11,
    kCategory = 22,
    kName = 23,
    kFlow = 47,
    kFlowEnd = 48
  };
  enum AnnotationField { kNumberValue = 3, kTextValue = 6, kKey = 10 };
  enum EventType { kSliceBegin = 1, kSliceEnd = 2, kInstant = 3 };
  enum TrackRank { kVerdictRank, kIntervalRank, kEventRank, kDetailRank };
  static constexpr uint64_t kExplicitOrder = 3;
  static constexpr uint64_t kStateCleared = 1;

  void add_packet(WireMessage& packet) {
    packet.add(kSequenceId, 1);
    if (trace_.empty()) packet.add(kSequenceFlags, kStateCleared);
    trace_ += WireMessage().add(kPacket, packet).bytes();
  }

  uint64_t add_track(uint64_t parent, const std::string& name, uint64_t rank) {
    WireMessage track;
    track.add(kUuid, ++tracks_made_).add(kTrackName, name).add(kChildOrdering, kExplicitOrder);
    if (parent != 0) track.add(kParent, parent).add(kRank, rank);
    add_packet(WireMessage().add(kTrackDescriptor, track));
    return tracks_made_;
  }

  uint64_t track(NodeId node, const std::string& name, TrackRank rank, size_t lane = 0) {
    uint64_t& group = groups_[node];
    if (group == 0) group = add_track(root_, run_.name_of(node), number(node));
    uint64_t& uuid = tracks_[{node, name, lane}];
    if (uuid == 0) uuid = add_track(group, name, rank);
    return uuid;
  }

  struct TrackEvent : WireMessage {
    TrackEvent(EventType type, uint64_t track, std::string_view name) {
      add(kType, type).add(kTrack, track);
      if (type != kSliceEnd) add(kName, cut(name, kPerfettoNameColumns));
    }
    template <class Value>
    void annotate(const std::string& key, AnnotationField field, const Value& value) {
      add(kAnnotation, WireMessage().add(kKey, key).add(field, value));
    }
  };

  void add_event(Time time, const WireMessage& event) {
    const auto timestamp = static_cast<uint64_t>(nanoseconds(time));
    add_packet(WireMessage().add(kTimestamp, timestamp).add(kTrackEvent, event));
  }

  void add_note(Time time, const std::string& text) {
    TrackEvent note(kInstant, track(kWorld, "verdict", kVerdictRank), text);
    note.annotate("text", kTextValue, text);
    add_event(time, note);
  }

  uint64_t track_of(const ExportedEvent& event) {
    const std::string prefix = event.component.empty() ? "" : event.component + ": ";
    if (event.is_log) return track(event.node, prefix + "log", kDetailRank);
    switch (event.kind) {
      case EventKind::kDurable: return track(event.node, prefix + "disk", kDetailRank);
      case EventKind::kSend:
      case EventKind::kReceive: return track(event.node, prefix + "messages", kEventRank);
      case EventKind::kDrop: return track(event.peer, prefix + "never arrived", kEventRank);
      default: return track(event.node, prefix + "events", kEventRank);
    }
  }

  void add_instant(const ExportedEvent& event) {
    TrackEvent instant(kInstant, track_of(event), event.label);
    instant.add(kCategory, std::string(to_string(event.kind)));
    instant.annotate("event", kNumberValue, number(event.index));
    instant.annotate("text", kTextValue, event.sentence);
    if (!event.content.empty()) instant.annotate("content", kTextValue, event.content);
    if (const auto flows = flows_.find(event.index); flows != flows_.end()) {
      for (const uint64_t flow : flows->second) instant.add_fixed(kFlow, flow);
    }
    if (flows_.contains(event.send)) instant.add_fixed(kFlowEnd, number(event.index));
    add_event(event.time, instant);
    if (!event.finding.empty())
      add_note(event.time, "FAILURE: " + run_.name_of(event.node) + " " + event.finding);
  }

  static std::string track_name(ExportedInterval::Kind kind) {
    switch (kind) {
      case ExportedInterval::Kind::kFault: return "faults";
      case ExportedInterval::Kind::kLeader: return "role";
      case ExportedInterval::Kind::kOperation: return "operations";
      default: return "state";
    }
  }

  // Clips the interval to the time of the events.
  void add_slice(const ExportedInterval& interval) {
    const ExportedEvent& first = run_.events.front();
    const ExportedEvent& last = run_.events.back();
    if (interval.first > last.index || (interval.last != kNoEvent && interval.last < first.index))
      return;
    const Time begin = std::max(interval.begin, first.time);
    const Time end = std::min(interval.end, last.time);
    const std::string name = track_name(interval.kind);
    std::vector<Time>& lanes = busy_until_[{interval.node, name}];
    auto lane = std::find_if(lanes.begin(), lanes.end(), [&](Time busy) { return busy <= begin; });
    if (lane == lanes.end()) lane = lanes.insert(lane, end);
    *lane = end;
    const uint64_t uuid =
        track(interval.node, name, kIntervalRank, static_cast<size_t>(lane - lanes.begin()));
    TrackEvent slice(kSliceBegin, uuid, interval.label);
    slice.annotate("event", kNumberValue, number(interval.first));
    if (interval.last == kNoEvent) slice.annotate("outcome", kTextValue, std::string("never ends"));
    if (!interval.outcome.empty()) slice.annotate("outcome", kTextValue, interval.outcome);
    add_event(begin, slice);
    add_event(end, TrackEvent(kSliceEnd, uuid, ""));
  }

  const ExportedRun& run_;
  std::string trace_;
  uint64_t tracks_made_ = 0;
  uint64_t root_ = 0;
  std::map<NodeId, uint64_t> groups_;
  std::map<std::tuple<NodeId, std::string, size_t>, uint64_t> tracks_;  // by node, name and lane
  std::map<std::pair<NodeId, std::string>, std::vector<Time>> busy_until_;  // of each lane
  std::map<EventIndex, std::vector<uint64_t>> flows_;  // by send: its receives and drops
};

}  // namespace

std::string write_perfetto(const ExportedRun& run) { return PerfettoWriter(run).write(); }

}  // namespace seedbed
