// Coherence: whether what replicas hold of one state fits together, at every moment and not only
// once all is quiet. Two views of a state are equal, one is behind the other, or they are
// concurrent; each must be explained by what had happened.
//
//   CoherenceChecker checker("Coherent", {.views = [](const TraceEvent& event, ReplicaViews* to) {
//     const auto* applied = dynamic_cast<const wire::Applied*>(event.payload);
//     if (applied == nullptr) return;
//     to->push_back({.version = {{.source = 0, .count = applied->index()}},
//                    .value = applied->state_hash()});
//   }});
//
// A version says how much a view has of each source: of a log, its position; of replicas that count
// on their own, a vector clock (Mattern, 1989; Parker et al.: "Detection of Mutual Inconsistency in
// Distributed Systems", 1983). An absent source is as good as 0. Broken are:
//
//   equal versions with different values;
//   a replica that goes backwards while its process lives;
//   an effect without its cause: more of a replica's updates than it has made itself, or an update
//     without what its maker had seen;
//   a merge that does not contain what was merged.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/check/checker.h"
#include "sim/check/replicas/key_values.h"
#include "sim/core/fifo.h"
#include "sim/core/hash_map.h"

namespace seedbed {

// Sorted by source, without zeros. If sources are replicas, the lower half of the number is the
// node's id, and the upper half tells apart several things that it counts.
struct VersionPart {
  uint64_t source = 0;
  uint64_t count = 0;

  auto fields() const { return std::tuple(source, count); }
  auto operator<=>(const VersionPart&) const = default;
};
using StateVersion = std::vector<VersionPart>;

uint64_t count_of(const StateVersion& version, uint64_t source);
// Whether `a` has all that `b` has. Neither of each other: they are concurrent.
bool contains(const StateVersion& a, const StateVersion& b);
// The least that contains both.
StateVersion join(const StateVersion& a, const StateVersion& b);
std::string to_string(const StateVersion& version);  // "{n1: 3, n2: 1}"

// What a replica holds of a state, as a probe says, or a message that it has merged.
struct ReplicaView {
  std::string state;  // which one, if there are several
  StateVersion version;
  uint64_t value = 0;  // a hash: equal for equal values, and only for these
  // It is a state that the replica has left behind, as in a checkpoint: only its value counts.
  bool past = false;
  // The keys that have changed since the replica's last view of this state, with their new values.
  // List a deleted key with a value such as "nothing". Only reports use them: when two hashes
  // differ, they name a key and both of its values. Ignored in a view of the past.
  std::vector<KeyValue> changed = {};
  // The values listed in earlier views no longer hold, as after the installation of a snapshot.
  // A restart implies it.
  bool replaces_all = false;
};
using ReplicaViews = std::vector<ReplicaView>;

struct Coherence {
  using ViewsOf = std::function<void(const TraceEvent& event, ReplicaViews* to)>;

  // Of probes of `event.node`.
  ViewsOf views = {};
  // What a delivered message brought to `event.node`, which the next view of it must contain.
  // Values do not count. Empty: nothing is merged.
  ViewsOf merged = {};
  // Sources are replicas, by their node ids, each of which counts its own updates.
  bool sources_are_replicas = false;
  // Whoever has an update has what its maker had seen of the state.
  bool causal = false;
  // What `event.node` had seen when it made the latest of its own updates: of an event that makes
  // something durable. Empty: what it held when it first showed them.
  ViewsOf made = {};
  // What a source counts, for reports ("added by n1"); empty: its updates.
  std::function<std::string(uint64_t source)> in_words = {};
  // Instead of `views`, where a replica reports many states and few of them change. It may leave
  // out those that are as in the replica's last report, and returns their number. `to` is empty;
  // `mark` is its own to write, one for each replica, and is set to 0 when all views are needed.
  std::function<size_t(const TraceEvent& event, uint64_t* mark, ReplicaViews* to)> changed_views =
      {};
};

// Evaluates views.
class CoherenceChecker final : public Checker {
 public:
  CoherenceChecker(std::string name, Coherence coherence)
      : Checker(std::move(name)), coherence_(std::move(coherence)) {}

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;

 private:
  // Where something was seen; put into words only if it contradicts something.
  struct Seen {
    EventIndex event{};
    Time time{};
    NodeId node{};
    StateVersion version;
    uint64_t value = 0;
    NodeId from{};                          // of what was merged: who told it
    std::optional<uint64_t> position = {};  // of the view in the node's KeyValueLog
  };
  struct State {
    HashMap<StateVersion, Seen> values;  // the latest versions that anybody held, as keys only
    Fifo<StateVersion> order;            // the same, in the order in which they were first seen
    HashMap<NodeId, Seen> held;
    HashMap<NodeId, Seen> merged;  // and not yet in a view
    // What each source had seen when it made its update of that number.
    HashMap<std::pair<uint64_t, uint64_t>, Seen> causes;
    HashMap<NodeId, KeyValueLog> key_values;  // of the replicas that list changed keys
  };

  void look(const TraceEvent& event, const ReplicaView& view);
  bool same_value(const ReplicaView& view, State* state);
  // Reports the key in which the current view differs from `earlier`. False if none is known.
  bool report_differing_key(const Seen& earlier, const ReplicaView& view, const State& state);
  bool report_equal_values(const Seen& earlier, const ReplicaView& view);
  bool has_causes(const ReplicaView& view, State* state);
  void note_causes(const ReplicaView& view, State* state);
  void take_down(const ReplicaView& view, Seen* seen) const;
  void take_in(const TraceEvent& event);
  void merge_received();
  // What `has` lacks of `needed`: "12 added by n1 (it knows of 0)".
  std::string lacking(const StateVersion& has, const StateVersion& needed) const;
  // `expected`: what the replica should hold.
  bool contradict(const Seen& before, std::string what, const ReplicaView& now, std::string message,
                  std::string expected);

  Coherence coherence_;
  HashMap<std::string, State> states_;
  HashMap<NodeId, uint64_t> marks_;  // of Coherence::changed_views
  ReplicaViews views_;
  const TraceEvent* event_ = nullptr;  // the one that is looked at
  std::optional<uint64_t> position_;   // of the current view in its node's KeyValueLog
  // The last message, as long as its receiver may still turn out not to have listened.
  struct Received {
    uint64_t id = 0;
    Seen by;
    ReplicaViews views;
  };
  Received received_;
};

}  // namespace seedbed
