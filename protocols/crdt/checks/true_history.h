// TrueHistory: what every object must be, by the updates that were made, and by which of them each
// maker had seen. It shares no code with the types that it judges, and merges nothing.
//
//   history.follow(event);                                  // as replicas make updates
//   history.value("set:tags", seen)                         // {"red"}
//
// An update u sees another one if that was among those that its maker had seen. Then, of the
// updates that a replica has:
//
//   set          has x if somebody added x, and no removal of x sees that addition
//   strict-set   has x if somebody added x, and each removal of x is seen by an addition of x
//   once-set     has x if somebody added x, and nobody removed it
//   siblings     has all values whose write no other write sees; register has the last of these
//   united       is the union of the carts that siblings would have
//   orders       are what there was when somebody ordered, which undoes all that it sees
//   counter      is the sum of all that was counted
//   text         is what its definition makes of the same edits (true_text.h)
//   map          has what is in its fields; a removal undoes all that it sees, at any depth
//
// Burckhardt, Gotsman, Yang, Zawirski: "Replicated Data Types: Specification, Verification,
// Optimality", POPL 2014, section 3: a type is a function of visible operations, of who saw whom,
// and of an order that breaks ties.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/clocks/dotted_version.h"
#include "protocols/crdt/checks/object_history.h"
#include "protocols/crdt/checks/true_text.h"
#include "protocols/crdt/crdt.pb.h"
#include "sim/check/checker.h"
#include "sim/core/hash_map.h"
#include "sim/history/operation.h"

namespace seedbed::crdt {

// What somebody did, by its name and what he had seen by then.
struct Deed : clocks::DottedVersion {
  std::string key;
  std::string function;
  std::string argument;
  int64_t amount = 0;
  int64_t stamp = 0;  // of a register
  // What the client had read, which a write replaces; nothing: all that its replica had seen.
  std::optional<clocks::VersionVector> read = std::nullopt;
  Operation asked;  // by the client's user, who may have meant something else
  EventIndex event{};
  Time time{};
  NodeId node{};
  NodeId client{};         // who had asked
  int64_t clock = 0;       // what its replica took for the time of day, in microseconds
  uint64_t operation = 0;  // the client's number for its request
  uint64_t sequence = 0;   // its place in the order of making; TrueHistory sets it
  NodeId stamped_by{};     // the replica from whose clock `stamp` derives

  std::string in_words() const;  // what was asked
  bool replaces(const Deed& other) const { return read ? read->contains(other.dot) : sees(other); }
};
Fact fact(const Deed& deed, std::string text);
// The one that a last-writer register shows; nullptr if there is none.
const Deed* last_by_stamp(const std::vector<const Deed*>& writes);

class TrueHistory {
 public:
  TrueHistory() = default;
  TrueHistory(const TrueHistory&) = delete;
  TrueHistory& operator=(const TrueHistory&) = delete;

  // Looks at Made alone; the same event again changes nothing.
  void follow(const TraceEvent& event);
  // What one update does.
  void add(std::vector<Deed> deeds);
  const std::map<clocks::Dot, std::vector<Deed>>& all() const { return deeds_; }

  // What a replica that has seen that much must find, as core/value_text.h writes it.
  std::string value(const std::string& key, const clocks::VersionVector& seen);
  // What the latest update of that name does first; nullptr: nobody has made it.
  const Deed* find(const clocks::Dot& dot) const;
  // Of an object, those among `seen` that have a part in its value, in the order of their making.
  std::vector<const Deed*> updates_of(std::string_view key,
                                      const clocks::VersionVector& seen) const;
  // Of those, the writes of a register that nothing has replaced.
  std::vector<const Deed*> concurrent_writes(std::string_view key,
                                             const clocks::VersionVector& seen);
  // Of the same, those that no other one has made obsolete (object_history.h).
  std::vector<const Deed*> live_updates(std::string_view key, const clocks::VersionVector& seen);
  // Adds the objects changed by the updates that are in `seen` and not in `known`.
  void add_changed_objects(const clocks::VersionVector& known, const clocks::VersionVector& seen,
                           std::vector<std::string_view>& objects) const;

 private:
  using Deeds = std::vector<const Deed*>;

  std::vector<Deed> order(const Deed& deed);

  std::string value_of(std::string_view key, const Deeds& visible) const;
  std::string value_of_map(std::string_view key, const Deeds& visible) const;

  std::map<clocks::Dot, std::vector<Deed>> deeds_;  // an update may do several things
  HashMap<std::string, ObjectHistory> of_object_;
  uint64_t sequence_ = 0;  // of the latest deed
  std::map<std::string, TrueText, std::less<>> texts_;
  EventIndex last_ = kNoEvent;
};

// "set:tags", of the key of anything that lies in it.
std::string_view object_of(std::string_view key);
// "ann", of "cart:ann/apple": whoever it belongs to, as carts and orders do.
std::string name_of(std::string_view key);

}  // namespace seedbed::crdt
