// TrueHistory: the expected value of every object, computed from the updates and their visibility
// relation. It shares no code with the types that it checks, and merges no states.
//
//   history.follow(event);                                  // as replicas make updates
//   history.value("set:tags", seen)                         // {"red"}
//
// An update sees another if the other is in its causal context. Over the updates that a replica
// has:
//
//   set          has x if some addition of x is seen by no removal of x
//   strict-set   has x if x was added, and each removal of x is seen by an addition of x
//   once-set     has x if x was added and never removed
//   siblings     has all values whose write no other write sees; register has the last of these
//   united       is the union of the carts that siblings would have
//   orders       has the cart's value at each checkout; a checkout cancels the updates it sees
//   counter      is the sum of all increments and decrements
//   text         is the FugueMax order of the edits (true_text.h)
//   map          has its non-empty fields; a removal cancels the updates it sees, at any depth
//
// Burckhardt, Gotsman, Yang, Zawirski: "Replicated Data Types: Specification, Verification,
// Optimality", POPL 2014, section 3: a type is a function of visible operations, of the visibility
// relation, and of an arbitration order.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/checks/object_history.h"
#include "protocols/crdt/checks/true_text.h"
#include "protocols/crdt/crdt.pb.h"
#include "protocols/parts/clocks/dotted_version.h"
#include "sim/check/checker.h"
#include "sim/core/hash_map.h"
#include "sim/history/operation.h"

namespace seedbed::crdt {

// One operation of an update, with the update's dot and causal context.
struct Deed : clocks::DottedVersion {
  std::string key;
  std::string function;
  std::string argument;
  int64_t amount = 0;
  int64_t stamp = 0;  // the expected time stamp of a register write
  // The client's context: a write replaces only these updates. nullopt: all of `seen`.
  std::optional<clocks::VersionVector> read = std::nullopt;
  Operation asked;  // the user's operation, before the client translated it
  EventIndex event{};
  Time time{};
  NodeId node{};
  NodeId client{};         // the client that sent the request
  int64_t clock = 0;       // the replica's wall clock, in microseconds
  uint64_t operation = 0;  // the client's number for its request
  uint64_t sequence = 0;   // the position in order of creation; set by TrueHistory
  NodeId stamped_by{};     // the replica from whose clock `stamp` derives

  std::string in_words() const;  // formats `asked`
  bool replaces(const Deed& other) const { return read ? read->contains(other.dot) : sees(other); }
};
Fact fact(const Deed& deed, std::string text);
// Returns the write that wins in a last-writer register, or nullptr if `writes` is empty.
const Deed* last_by_stamp(const std::vector<const Deed*>& writes);

class TrueHistory {
 public:
  TrueHistory() = default;
  TrueHistory(const TrueHistory&) = delete;
  TrueHistory& operator=(const TrueHistory&) = delete;

  static bool needs(Topic topic);
  // Records the update of a Made probe, and ignores other events. Idempotent.
  void follow(const TraceEvent& event);
  // Records the operations of one update. They share its dot.
  void add(std::vector<Deed> deeds);
  const std::map<clocks::Dot, std::vector<Deed>>& all() const { return deeds_; }

  // Returns the expected value of `key` at version `seen`, in the form of core/value_text.h.
  std::string value(const std::string& key, const clocks::VersionVector& seen);
  // Returns the first operation of the latest update with that dot, or nullptr if there is none.
  const Deed* find(const clocks::Dot& dot) const;
  // Returns the updates in `seen` of the object that contains `key`, in order of creation.
  std::vector<const Deed*> updates_of(std::string_view key,
                                      const clocks::VersionVector& seen) const;
  // Like updates_of(), but only the writes of the register `key` that no other write replaces.
  std::vector<const Deed*> concurrent_writes(std::string_view key,
                                             const clocks::VersionVector& seen) const;
  // Like updates_of(), but without obsolete updates (object_history.h).
  std::vector<const Deed*> live_updates(std::string_view key,
                                        const clocks::VersionVector& seen) const;
  // Adds the objects changed by the updates that are in `seen` and not in `known`.
  void add_changed_objects(const clocks::VersionVector& known, const clocks::VersionVector& seen,
                           std::vector<std::string_view>& objects) const;

 private:
  using Deeds = std::vector<const Deed*>;

  std::vector<Deed> order(const Deed& deed);

  std::string value_of(std::string_view key, const Deeds& visible) const;
  std::string value_of_map(std::string_view key, const Deeds& visible) const;

  std::map<clocks::Dot, std::vector<Deed>> deeds_;         // an update may have several operations
  mutable HashMap<std::string, ObjectHistory> of_object_;  // queries fill their caches
  uint64_t sequence_ = 0;                                  // of the latest update
  std::map<std::string, TrueText, std::less<>> texts_;
  EventIndex last_ = kNoEvent;
};

// Returns the top-level object of `key`: "map:ann" for "map:ann/set:tags".
std::string_view object_of(std::string_view key);
// Returns "ann" for "cart:ann/apple". A cart and its orders share this name.
std::string name_of(std::string_view key);

}  // namespace seedbed::crdt
