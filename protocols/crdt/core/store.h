// Store: the state of all types here, however they are nested. It holds what somebody has put
// somewhere and nobody has taken away who had seen it.
//
//   Store a, b;
//   a.make(n1, AddWinsSet(a, "tags").add("red"));
//   b.join(a);
//   b.make(n2, AddWinsSet(b, "tags").remove("red"));    // takes away what it has seen
//   a.make(n1, AddWinsSet(a, "tags").add("red"));       // ... and this it has not
//   a.join(b);
//   AddWinsSet(a, "tags").elements();                   // {"red"}
//
// Each entry has the name of the update that put it there (a dot), and the store knows which
// updates it has seen. So of an entry that only one of two stores has, the other one knows whether
// it is new or was taken away. That is the whole join, the same for every type, and nothing is kept
// of what was taken away. What a type is, is decided by what its updates take away, and by how it
// reads what is left. Only a text keeps more, and merges by itself: it must remember where
// characters stood that are gone.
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

#include "protocols/clocks/version_vector.h"
#include "protocols/crdt/core/rules.h"
#include "protocols/text/text.h"

namespace seedbed::crdt {

using clocks::Dot;
using clocks::ReplicaId;
using clocks::VersionVector;

struct Entry {
  Dot dot;
  std::string value;

  bool operator==(const Entry&) const = default;
};
using Entries = std::vector<Entry>;  // sorted by dot, and each has its own

// What somebody does to a text (protocols/text): some of it is erased, and some typed there.
struct Edit {
  size_t position = 0;  // in characters
  size_t erased = 0;
  std::string typed;
};

// What an update does at one path.
struct Part {
  std::vector<Dot> taken;          // of the entries that were there
  std::optional<std::string> put;  // gets the dot of the update
  std::optional<Edit> edit;        // of a text, here; what others are told of it is `edited`
  std::optional<text::Change> edited;
};
using Change = std::map<std::string, Part, std::less<>>;  // by path

struct Update {
  Dot dot;
  // What its maker had seen by then, and had not when it made its update before this one: whoever
  // takes in the updates of each replica in their order need look no further.
  VersionVector after;
  Change change;
  VersionVector clock = {};  // the vector clock of its making, where replicas keep such clocks
};

class Store {
 public:
  using Paths = std::map<std::string, Entries, std::less<>>;  // none without entries
  using Texts = std::map<std::string, text::Text, std::less<>>;

  explicit Store(Rules rules = Rules()) : rules_(rules) {}

  // Makes the change as the next update of `replica`, whose store this must be. What it returns is
  // to be told to others.
  Update make(ReplicaId replica, Change change);
  // Whether all is here that the update's maker had seen. If not, it has to wait.
  bool is_ready_for(const Update& update) const;
  // The store must be ready for it. False if it was known.
  bool apply(const Update& update);
  // Learns all that `other` knows. True if that is something new.
  bool join(const Store& other);

  const Entries& at(std::string_view path) const;
  const Paths& paths() const { return paths_; }
  const Texts& texts() const { return texts_; }
  const VersionVector& seen() const { return seen_; }
  const Rules& rules() const { return rules_; }

  // As it was saved.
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
  VersionVector last_made_after_;  // what had been seen when the last update was made here
};

}  // namespace seedbed::crdt
