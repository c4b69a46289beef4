// Tables in which the checks keep a value for each transaction or message of a run. Ids
// are sequential and most lookups are for recent ones, so values are stored
// contiguously in id order. A hash table would scatter them over ever more memory.
//
//   ByTxn<int> votes;                               ByMessage<TxnId> about;
//   ++votes[id];                                    about[event.id] = id;
//   votes.get(other);                   // 0        about.find(other);           // null
#pragma once

#include <boost/container/flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/two_phase_commit/types.h"
#include "sim/core/hash_map.h"

namespace seedbed::two_phase_commit {

// Every transaction has a T, at first a default one. References last until the next operator[].
template <class T>
class ByTxn {
 public:
  [[gnu::always_inline]] const T& get(const TxnId& id) const {
    if (const auto* stray = strays_.empty() ? nullptr : strays_.find(id)) return stray->second;
    const size_t life = life_of(id);
    return life < lives_.size() && id.n < lives_[life].by_n.size() ? lives_[life].by_n[id.n]
                                                                   : none_;
  }
  T& operator[](const TxnId& id) {
    if (auto* stray = strays_.empty() ? nullptr : strays_.find(id)) return stray->second;
    const size_t life = life_of(id);
    return life < lives_.size() && id.n < lives_[life].by_n.size() ? lives_[life].by_n[id.n]
                                                                   : add(id);
  }

 private:
  // One incarnation of a coordinator.
  struct Life {
    NodeId coordinator{};
    uint64_t incarnation = 0;
    std::vector<T> by_n;
  };
  static constexpr uint64_t kLongestGap = 1024;
  static constexpr size_t kAhead = 16;

  // The index of the incarnation that began `id`; lives_.size() if there is none.
  size_t life_of(const TxnId& id) const {
    for (size_t left = lives_.size(); left > 0; --left) {
      const Life& life = lives_[left - 1];
      if (life.coordinator == id.coordinator && life.incarnation == id.incarnation) return left - 1;
    }
    return lives_.size();
  }
  [[gnu::noinline]] T& add(const TxnId& id) {
    const size_t life = life_of(id);
    if (life == lives_.size()) lives_.push_back({id.coordinator, id.incarnation, {}});
    std::vector<T>& by_n = lives_[life].by_n;
    if (id.n - by_n.size() > kLongestGap) return strays_[id];
    by_n.resize(id.n + kAhead);
    return by_n[id.n];
  }

  std::vector<Life> lives_;
  HashMap<TxnId, T> strays_;  // transactions with numbers far beyond all others
  T none_{};
};

// Entries in order of arrival. Each belongs to one transaction, which has few of them.
template <class T>
class TxnLog {
 public:
  void add(const TxnId& id, T entry) {
    entries_.push_back(std::move(entry));
    before_.push_back(std::exchange(last_[id], static_cast<uint32_t>(entries_.size())));
  }
  // Returns the newest entry of transaction `id` that satisfies `is`, or null.
  // Valid until the next add().
  template <class Is>
  const T* find(const TxnId& id, Is is) const {
    for (uint32_t next = last_.get(id); next > 0; next = before_[next - 1]) {
      if (is(entries_[next - 1])) return &entries_[next - 1];
    }
    return nullptr;
  }
  template <class Is>
  T* find(const TxnId& id, Is is) {
    return const_cast<T*>(std::as_const(*this).find(id, is));
  }
  // Visits the entries of `id`, newest first.
  template <class Visit>
  void for_each(const TxnId& id, Visit visit) const {
    for (uint32_t next = last_.get(id); next > 0; next = before_[next - 1])
      visit(entries_[next - 1]);
  }
  const std::vector<T>& all() const { return entries_; }
  T& at(size_t index) { return entries_[index]; }
  // The position in all() of an entry that find() or for_each() gave.
  size_t index_of(const T& entry) const { return static_cast<size_t>(&entry - entries_.data()); }

 private:
  std::vector<T> entries_;
  // Entries are counted from 1 here; 0: none.
  std::vector<uint32_t> before_;  // by entry: the one before it of the same transaction
  ByTxn<uint32_t> last_;
};

// What each machine has done for transactions in its current incarnation.
template <class T>
class InThisLife {
 public:
  // Starts a new incarnation of `machine`.
  void forget(NodeId machine) { ++lives_[machine]; }
  void add(NodeId machine, const TxnId& id, T what) {
    log_.add(id, {.machine = machine, .life = life_of(machine), .what = what});
  }
  // Returns false if the entry already exists.
  bool insert(NodeId machine, const TxnId& id, T what = {}) {
    if (contains(machine, id, what)) return false;
    add(machine, id, what);
    return true;
  }
  bool contains(NodeId machine, const TxnId& id, T what = {}) const {
    return log_.find(id, [&](const Entry& entry) {
      return entry.what == what && stands(entry, machine);
    }) != nullptr;
  }
  // Visits the entries of `machine` for `id`, newest first.
  template <class Visit>
  void for_each(NodeId machine, const TxnId& id, Visit visit) const {
    log_.for_each(id, [&](const Entry& entry) {
      if (stands(entry, machine)) visit(entry.what);
    });
  }

 private:
  struct Entry {
    NodeId machine{};
    uint32_t life = 0;
    T what;
  };

  uint32_t life_of(NodeId machine) const {
    const auto* life = lives_.find(machine);
    return life == nullptr ? 0 : life->second;
  }
  bool stands(const Entry& entry, NodeId machine) const {
    return entry.machine == machine && entry.life == life_of(machine);
  }

  TxnLog<Entry> log_;
  HashMap<NodeId, uint32_t> lives_;
};

// A map keyed by message id. References last until the next operator[].
template <class T>
class ByMessage {
 public:
  // Null if there is none.
  T* find(uint64_t message) {
    const auto place = entries_.find(message);
    return place != entries_.end() ? &place->second : nullptr;
  }
  // Inserts a default value if there is none. Most calls are for the newest message.
  T& operator[](uint64_t message) { return entries_.try_emplace(entries_.cend(), message)->second; }

 private:
  boost::container::flat_map<uint64_t, T> entries_;
};

}  // namespace seedbed::two_phase_commit
