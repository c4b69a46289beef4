// WrittenKey: the versions of one key, their readers, and what is known of their order.
//
//   std::vector<WrittenKey> keys = written_keys(versions, Strength::kSerializable);
//   keys[0].put_later(1, 0);     // version 1 was written after version 0
//   keys[0].narrow();            // true: so some read cannot have found version 0
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/check/isolation/isolation_level.h"
#include "sim/check/isolation/order_graph.h"
#include "sim/check/isolation/versions.h"

namespace seedbed {

// A bit set of a key's versions. It takes no memory until one is added, so that a key with very
// many versions costs little unless their order has to be inferred.
class VersionSet {
 public:
  explicit VersionSet(size_t versions) : size_((versions + 63) / 64) {}

  bool has(size_t version) const {
    return !words_.empty() && (words_[version / 64] >> (version % 64) & 1) != 0;
  }
  void add(size_t version) { add_bits(version, 1); }
  void add(const VersionSet& others) {
    words_.resize(size_);
    for (size_t i = 0; i < others.words_.size(); ++i) words_[i] |= others.words_[i];
  }
  // Adds version `first + i` for each set bit i, all within one word. Returns true if any is new.
  bool add_bits(size_t first, uint64_t bits) {
    words_.resize(size_);
    uint64_t& word = words_[first / 64];
    const uint64_t before = word;
    word |= bits << first % 64;
    return word != before;
  }
  void remove(size_t version) {
    if (!words_.empty()) words_[version / 64] &= ~(uint64_t{1} << version % 64);
  }
  void remove(const VersionSet& others) {
    for (size_t i = 0; i < common_words(others); ++i) words_[i] &= ~others.words_[i];
  }
  bool empty() const { return !meets(*this); }
  bool meets(const VersionSet& others) const {
    for (size_t i = 0; i < common_words(others); ++i) {
      if ((words_[i] & others.words_[i]) != 0) return true;
    }
    return false;
  }
  void clear() { words_.clear(); }

 private:
  size_t common_words(const VersionSet& others) const {
    return std::min(words_.size(), others.words_.size());
  }

  size_t size_;                  // in words
  std::vector<uint64_t> words_;  // none, or size_
};

struct WrittenKey {
  struct Version {
    uint32_t writer = 0;
    std::vector<uint32_t> readers;
  };
  // An ambiguous read, which observed one of the versions in `sources`.
  struct OpenRead {
    uint32_t reader = 0;
    std::vector<uint32_t> sources;
    VersionSet earlier;  // versions known to precede the read
    VersionSet later;
    uint32_t number = 0;  // among all versions and open reads of all keys
  };
  struct ClosedRead {
    uint32_t reader = 0;
    uint32_t source = 0;
  };

  bool is_later(size_t one, size_t than) const { return later[than].has(one); }
  void put_later(size_t one, size_t than) { later[than].add(one); }
  // Removes impossible sources: versions written after the read, or overwritten before it. Returns
  // true if it removed any. A read with one source left moves to `closed`.
  bool narrow();
  // Calls visit(from, writer, kind) for each edge implied by version `one` preceding `other`: from
  // the writer and the readers of `one` to the writer of `other`.
  template <class Visit>
  void each_before(size_t one, size_t other, const Visit& visit) const {
    const uint32_t writer = versions[other].writer;
    visit(versions[one].writer, writer, EdgeKind::kWrite);
    for (const uint32_t reader : versions[one].readers) {
      if (reader != writer) visit(reader, writer, EdgeKind::kAnti);
    }
  }
  // Whether some read has no possible source left.
  bool is_impossible() const;

  uint32_t key = 0;  // as in Versions
  std::vector<Version> versions;
  std::vector<VersionSet> later;  // per version: its known successors
  std::vector<OpenRead> open;
  std::vector<ClosedRead> closed;  // open reads that were resolved
  uint32_t first = 0;              // the number of its first version; the others follow
};

// The keys with unknown version order: registers and, under snapshot isolation, lists with unread
// appends. Where snapshot and commit coincide, any order of unread appends is valid.
std::vector<WrittenKey> written_keys(const Versions& versions, Strength strength);

}  // namespace seedbed
