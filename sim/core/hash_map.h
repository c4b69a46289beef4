// HashMap and HashSet: replacements for std::map and std::set where only lookups are needed. They
// have no begin(), so no order can depend on a hash. References last until their entry is erased.
//
//   HashMap<std::pair<NodeId, TxnId>, Vote> votes;
//   votes[{n1, id}] = vote;
//   if (const auto found = votes.find({n1, id}); found != votes.end()) use(found->second);
//
// A key is a number, an enum, a string, a pair, tuple or vector of keys, or a struct whose
// `fields()` returns such a tuple.
#pragma once

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/core/hash.h"

namespace seedbed {

// Quicker than hash_bytes(), and good in its high bits only. Consecutive numbers are spread evenly
// (Fibonacci hashing; Knuth, vol. 3, 6.4).
template <class Key>
[[gnu::always_inline]] inline uint64_t key_hash(const Key& key, uint64_t hash = 0) {
  if constexpr (std::is_integral_v<Key> || std::is_enum_v<Key>) {
    return ((hash ^ (hash >> 29)) + static_cast<uint64_t>(key)) * 0x9e3779b97f4a7c15ULL;
  } else if constexpr (std::is_convertible_v<Key, std::string_view>) {
    std::string_view rest = key;
    for (; rest.size() > 8; rest.remove_prefix(8)) {
      hash = key_hash(little_endian_word(rest.data(), 8), hash);
    }
    return key_hash(rest.size(), key_hash(little_endian_word(rest.data(), rest.size()), hash));
  } else if constexpr (requires { key.fields(); }) {
    return key_hash(key.fields(), hash);
  } else if constexpr (requires { key.begin(); }) {
    for (const auto& part : key) hash = key_hash(part, hash);
    return hash;
  } else {
    std::apply([&](const auto&... parts) { ((hash = key_hash(parts, hash)), ...); }, key);
    return hash;
  }
}

template <class Key, class Value>
class HashMap {
 public:
  using Entry = std::pair<const Key, Value>;
  // The parameter type of lookups. String keys are passed as views, to avoid a copy.
  using Asked = std::conditional_t<std::is_convertible_v<Key, std::string_view>, std::string_view,
                                   const Key&>;

  HashMap() = default;
  HashMap(const HashMap& other) : HashMap() {
    other.for_each([&](const Entry& entry) { try_emplace(entry.first, entry.second); });
  }
  HashMap(HashMap&& other) noexcept { swap(other); }
  HashMap& operator=(HashMap other) noexcept {
    swap(other);
    return *this;
  }
  ~HashMap() { clear(); }

  bool empty() const { return size_ == 0; }
  size_t size() const { return size_; }

  // The result of find() for a missing key.
  static constexpr std::nullptr_t end() { return nullptr; }
  Entry* find(Asked key) { return find(key, key_hash(key)); }
  const Entry* find(Asked key) const { return find(key, key_hash(key)); }
  bool contains(Asked key) const { return find(key) != nullptr; }
  // Throws std::out_of_range if `key` is missing.
  Value& at(Asked key) { return present(find(key))->second; }
  const Value& at(Asked key) const { return present(find(key))->second; }

  // Returns the entry and whether it was inserted. A new value is constructed from `arguments`.
  template <class... Arguments>
  std::pair<Entry*, bool> try_emplace(Asked key, Arguments&&... arguments) {
    const uint64_t hash = key_hash(key);
    if (Entry* entry = find(key, hash)) return {entry, false};
    return {add(key, hash, std::forward<Arguments>(arguments)...), true};
  }
  Value& operator[](Asked key) { return try_emplace(key).first->second; }

  // Returns false if `key` was missing.
  bool erase(Asked key) {
    if (empty()) return false;
    const uint64_t hash = key_hash(key);
    for (Link** link = &buckets_[hash >> shift_]; *link != nullptr; link = &(*link)->next) {
      if (!(*link)->has(key, hash)) continue;
      unlink(link);
      return true;
    }
    return false;
  }
  // `goes(entry)` must depend on the entry alone.
  template <class Goes>
  void erase_if(Goes goes) {
    for (Link*& bucket : buckets_) {
      for (Link** link = &bucket; *link != nullptr;) {
        if (goes(std::as_const((*link)->entry))) {
          unlink(link);
        } else {
          link = &(*link)->next;
        }
      }
    }
  }
  void clear() {
    erase_if([](const Entry&) { return true; });
    buckets_.clear();
  }

  // All entries, sorted by key at each call.
  std::vector<const Entry*> in_order() const {
    std::vector<const Entry*> all;
    all.reserve(size_);
    for_each([&](const Entry& entry) { all.push_back(&entry); });
    std::sort(all.begin(), all.end(), [](auto* a, auto* b) { return a->first < b->first; });
    return all;
  }

  bool operator==(const HashMap& other) const {
    bool same = size_ == other.size_;
    for_each([&](const Entry& entry) {
      const Entry* theirs = other.find(entry.first);
      same = same && theirs != nullptr && theirs->second == entry.second;
    });
    return same;
  }

 private:
  struct Link {
    Link* next;
    uint64_t hash;
    Entry entry;
    bool has(Asked key, uint64_t of_key) const { return hash == of_key && entry.first == key; }
  };

  template <class Found>
  static Found* present(Found* entry) {
    if (entry == nullptr) throw std::out_of_range("HashMap::at");
    return entry;
  }
  Entry* find(Asked key, uint64_t hash) const {
    if (empty()) return nullptr;
    for (Link* link = buckets_[hash >> shift_]; link != nullptr; link = link->next) {
      if (link->has(key, hash)) return &link->entry;
    }
    return nullptr;
  }
  template <class... Arguments>
  [[gnu::noinline]] Entry* add(Asked key, uint64_t hash, Arguments&&... arguments) {
    if (2 * size_ >= buckets_.size()) grow();
    Link*& bucket = buckets_[hash >> shift_];
    bucket = new Link{bucket, hash,
                      Entry(std::piecewise_construct, std::forward_as_tuple(key),
                            std::forward_as_tuple(std::forward<Arguments>(arguments)...))};
    ++size_;
    return &bucket->entry;
  }
  void unlink(Link** link) {
    delete std::exchange(*link, (*link)->next);
    --size_;
  }
  void grow() {
    std::vector<Link*> old(buckets_.empty() ? 16 : 4 * buckets_.size());
    buckets_.swap(old);
    shift_ = 64 - std::countr_zero(buckets_.size());
    for (Link* next : old) {
      while (Link* const link = next) {
        next = link->next;
        link->next = std::exchange(buckets_[link->hash >> shift_], link);
      }
    }
  }
  template <class Visit>
  void for_each(Visit visit) const {
    for (const Link* link : buckets_) {
      for (; link != nullptr; link = link->next) visit(link->entry);
    }
  }
  void swap(HashMap& other) noexcept {
    buckets_.swap(other.buckets_);
    std::swap(size_, other.size_);
    std::swap(shift_, other.shift_);
  }

  std::vector<Link*> buckets_;  // the size is a power of two; each bucket owns its chain
  size_t size_ = 0;
  int shift_ = 0;  // bucket index = hash >> shift_
};

template <class Key>
class HashSet {
 public:
  // Returns false if `key` was already present.
  bool insert(const Key& key) { return keys_.try_emplace(key).second; }
  bool contains(const Key& key) const { return keys_.contains(key); }
  // `goes(key)` must depend on the key alone.
  template <class Goes>
  void erase_if(Goes goes) {
    keys_.erase_if([&](const auto& entry) { return goes(entry.first); });
  }

 private:
  HashMap<Key, std::tuple<>> keys_;
};

}  // namespace seedbed
