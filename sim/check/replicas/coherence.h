// Coherence: checks that the replicas of a state are consistent at every moment, not only at
// quiescence. Two views of a state are equal, ordered or concurrent, and earlier events must
// explain each view.
//
//   CoherenceChecker checker("Coherent", {.views = [](const TraceEvent& event, ReplicaViews* to) {
//     const auto* applied = dynamic_cast<const wire::Applied*>(event.payload);
//     if (applied == nullptr) return;
//     to->push_back({.version = {{.source = 0, .count = applied->index()}},
//                    .value = applied->state_hash()});
//   }});
//
// A version counts the updates that a view has from each source: a position for a log, or a vector
// clock for independent replicas (Mattern, 1989; Parker et al.: "Detection of Mutual Inconsistency
// in Distributed Systems", 1983). An absent source counts as 0. The violations are:
//
// - equal versions with different values;
// - a version that decreases within one incarnation of a replica;
// - an effect without its cause: more updates from a replica than it has made, or an update without
//   its causal dependencies;
// - a merge result that does not contain the merged state.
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

// One component of a StateVersion, which is sorted by source and omits zeros. If sources are
// replicas, the low 32 bits of `source` are the node id and the high bits select one of its
// counters.
struct VersionPart {
  uint64_t source = 0;
  uint64_t count = 0;

  auto fields() const { return std::tuple(source, count); }
  auto operator<=>(const VersionPart&) const = default;
};
using StateVersion = std::vector<VersionPart>;

uint64_t count_of(const StateVersion& version, uint64_t source);
// Whether `a` >= `b` in every component. Versions are concurrent if neither contains the other.
bool contains(const StateVersion& a, const StateVersion& b);
// The least upper bound of `a` and `b`.
StateVersion join(const StateVersion& a, const StateVersion& b);
std::string to_string(const StateVersion& version);  // "{n1: 3, n2: 1}"

// A replica's view of a state, taken from a probe or from a message that it merged.
struct ReplicaView {
  std::string state;  // the state's name, if there are several
  StateVersion version;
  uint64_t value = 0;  // a hash: equal for equal values, and only for these
  // The view describes an earlier state, such as a checkpoint. Only its value is checked.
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

  // Extracts the views from a probe of `event.node`.
  ViewsOf views = {};
  // Extracts the versions that a message delivered to `event.node`, which the node's next view must
  // contain. Values are ignored. Leave unset if replicas do not merge.
  ViewsOf merged = {};
  // Sources are replicas, by their node ids, each of which counts its own updates.
  bool sources_are_replicas = false;
  // A replica that has an update must also have everything that the update's origin had seen.
  bool causal = false;
  // Extracts, from an event that makes data durable, what `event.node` had seen when it made its
  // latest update. If unset, the first view that includes the update is used.
  ViewsOf made = {};
  // What a source counts, for reports ("added by n1"); empty: its updates.
  std::function<std::string(uint64_t source)> in_words = {};
  // Replaces `views` where a replica reports many states and few of them change. The function may
  // omit views that are unchanged since the replica's last report, and returns their number. `to`
  // starts empty. `mark` is its per-replica state, reset to 0 when all views are needed.
  std::function<size_t(const TraceEvent& event, uint64_t* mark, ReplicaViews* to)> changed_views =
      {};
};

// Each view counts as one evaluation.
class CoherenceChecker final : public Checker {
 public:
  CoherenceChecker(std::string name, Coherence coherence)
      : Checker(std::move(name)), coherence_(std::move(coherence)) {}

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;

 private:
  // An observed view. It is formatted only if it takes part in a violation.
  struct Seen {
    EventIndex event{};
    Time time{};
    NodeId node{};
    StateVersion version;
    uint64_t value = 0;
    NodeId from{};                          // the sender, for a merged view
    std::optional<uint64_t> position = {};  // index in the node's KeyValueLog
  };
  struct State {
    HashMap<StateVersion, Seen> values;  // recent versions of all replicas, stored only in the keys
    Fifo<StateVersion> order;            // the keys of `values`, in insertion order
    HashMap<NodeId, Seen> held;
    HashMap<NodeId, Seen> merged;  // versions received but not yet seen in a view
    // The causal dependencies of each update, by source and sequence number.
    HashMap<std::pair<uint64_t, uint64_t>, Seen> causes;
    HashMap<NodeId, KeyValueLog> key_values;  // for replicas that list changed keys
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
  HashMap<NodeId, uint64_t> marks_;  // for Coherence::changed_views
  ReplicaViews views_;
  const TraceEvent* event_ = nullptr;  // the current event
  std::optional<uint64_t> position_;   // index of the current view in its node's KeyValueLog
  // The last delivered message, held back while its receiver may still drop it.
  struct Received {
    uint64_t id = 0;
    Seen by;
    ReplicaViews views;
  };
  Received received_;
};

}  // namespace seedbed
