// Store: the state of all types in this folder, at any nesting depth. It is a dot store with a
// causal context: it holds every entry that an update has added and no update has removed.
//
//   Store a, b;
//   a.make(n1, AddWinsSet(a, "tags").add("red"));
//   b.join(a);
//   b.make(n2, AddWinsSet(b, "tags").remove("red"));    // removes the observed addition
//   a.make(n1, AddWinsSet(a, "tags").add("red"));       // a concurrent addition
//   a.join(b);
//   AddWinsSet(a, "tags").elements();                   // {"red"}
//
// Each entry carries the dot of the update that added it, and the store's version vector lists the
// updates it has seen. If only one of two stores has an entry, the other can therefore tell whether
// the entry is new or was removed. This join is the same for every type, and needs no tombstones. A
// type only defines which entries its updates remove and how the remaining entries are read. A text
// is the exception: it keeps tombstones for positions, and has its own merge.
//
// Almeida, Shoker, Baquero: "Delta State Replicated Data Types", JPDC 2018, section 7 (causal
// CRDTs); Baquero, Almeida, Shoker: "Pure Operation-Based Replicated Data Types", 2017.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/core/rules.h"
#include "protocols/parts/clocks/version_vector.h"
#include "protocols/parts/text/text.h"

namespace seedbed::crdt {

using clocks::Dot;
using clocks::ReplicaId;
using clocks::VersionVector;

struct Entry {
  Dot dot;
  std::string value;

  bool operator==(const Entry&) const = default;
};
using Entries = std::vector<Entry>;  // sorted by dot; the dots are distinct

// A local edit of a text (protocols/parts/text): deletes `erased` characters at `position`, then
// inserts `typed` there.
struct Edit {
  size_t position = 0;  // in characters
  size_t erased = 0;
  std::string typed;
};

// The effect of an update on one path.
struct Part {
  std::vector<Dot> taken;          // the dots of the entries to remove
  std::optional<std::string> put;  // the value to add, under the update's dot
  std::optional<Edit> edit;        // a local edit; make() turns it into `edited`
  std::optional<text::Change> edited;
};
using Change = std::map<std::string, Part, std::less<>>;  // by path

struct Update {
  Dot dot;
  // The causal dependencies that are new since the origin replica's previous update. That is
  // enough, because each replica's updates are applied in order.
  VersionVector after;
  Change change;
  VersionVector clock = {};  // its vector timestamp, with the option `clocks`
};

class Store {
 public:
  using Paths = std::map<std::string, Entries, std::less<>>;  // no path is empty
  using Texts = std::map<std::string, text::Text, std::less<>>;

  explicit Store(Rules rules = Rules()) : rules_(rules) {}

  // Applies `change` as the next update of `replica`, which must own this store. Returns the update
  // to send to other replicas.
  Update make(ReplicaId replica, Change change);
  // True if the store has all causal predecessors of `update`.
  bool is_ready_for(const Update& update) const;
  // Applies `update`, for which is_ready_for() must hold. Returns false if it is a duplicate.
  bool apply(const Update& update);
  // Merges `other` into this store. Returns true if that added any update.
  bool join(const Store& other);

  const Entries& at(std::string_view path) const;
  const Paths& paths() const { return paths_; }
  const Texts& texts() const { return texts_; }
  const VersionVector& seen() const { return seen_; }
  const Rules& rules() const { return rules_; }

  // Builds a store from its saved parts.
  static Store restored(Paths paths, Texts texts, VersionVector seen, Rules rules);
  bool operator==(const Store& other) const {
    return seen_ == other.seen_ && paths_ == other.paths_ && texts_ == other.texts_;
  }

 private:
  static text::Change edit(const Dot& dot, const Edit& edit, text::Text* text);
  text::Text& text_at(const std::string& path);
  void carry_out(const Dot& dot, const std::string& path, const Part& part);
  void take(const std::vector<Dot>& taken, Entries* entries) const;
  void take_everywhere(const std::vector<Dot>& taken);

  Rules rules_;
  Paths paths_;
  Texts texts_;
  VersionVector seen_;
  VersionVector last_made_after_;  // seen_ at the time of the last make()
};

}  // namespace seedbed::crdt
