// Versions: the writes to each key, and the write that each read observed.
//
//   const Versions versions(history);
//   for (const Versions::Key& key : versions.keys()) {
//     for (const Versions::Read& read : versions.reads(key)) ... read.found ...
//   }
//
// A list read returns all earlier appends in order, so it reveals the version order. A register
// read does not.
//
// Transactions are identified by their index in the history. Only those known to have committed
// take part: they ended ok, or one of their writes was read. Construction takes linear time, apart
// from sorting each key's writes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/check/isolation/anomaly.h"
#include "sim/history/history.h"

namespace seedbed {

class Versions {
 public:
  // A write is identified by its index in writes(), or by one of these values.
  static constexpr uint32_t kInitial = ~0u;      // nothing had been written
  static constexpr uint32_t kUnknown = ~0u - 1;  // the write cannot be identified

  static constexpr uint64_t kNever = ~uint64_t{0};

  struct Write {
    ValueId value = kNoValue;
    uint32_t writer = 0;
    uint32_t step = 0;  // index among all steps of the history
    bool last = true;   // the transaction's final write to this key
    // The element was read, but other transactions also appended it, so its writer is ambiguous.
    bool unclear = false;
  };
  struct Read {
    uint32_t reader = 0;
    uint32_t step = 0;
    // The write observed; for a list, the last append. Never a write of the reader itself.
    uint32_t found = kInitial;
  };
  // An ambiguous read: several transactions wrote its value. `sources` lists the candidate writes.
  struct OpenRead {
    uint32_t key = 0;
    uint32_t reader = 0;
    uint32_t step = 0;
    Range sources;
  };
  struct Key {
    ValueId name = kNoValue;
    bool list = false;
    Range writes;
    Range reads;           // external reads only
    uint32_t ordered = 0;  // for a list: the number of writes whose order is known
    // For a register: the write that stands for its initial value (written_again.h), or kInitial.
    uint32_t beginning = kInitial;
  };
  // A list element that several transactions appended.
  struct RepeatedElement {
    uint32_t key = 0;
    Range appends;       // indices into writes(), excluding failed transactions
    uint32_t found = 0;  // how many of these the longest read has
  };
  // An anomaly that does not depend on the order of transactions.
  struct Anomaly {
    AnomalyKind kind{};
    uint32_t key = 0;
    ValueId value = kNoValue;
    // `one` is the transaction that caused the anomaly, and `other` the one that reveals it.
    uint32_t one = 0;
    uint32_t other = 0;
    // The read of kOwnWriteMissed, kInternal and kDuplicateElements. For kIncompatibleOrder, the
    // append of `one` that was found ahead of its previous one, or kUnknown if two reads disagree.
    uint32_t step = kUnknown;
  };

  explicit Versions(const History& history);
  // Leaves no list element ambiguous: the n-th occurrence of a RepeatedElement in a list is the
  // write `assignment[appends.first + n]`. Elsewhere `assignment[i]` is i.
  Versions(const History& history, std::span<const uint32_t> assignment);

  const std::vector<Key>& keys() const { return keys_; }
  std::span<const Write> writes() const { return writes_; }
  std::span<const Write> writes(const Key& key) const {
    return std::span(writes_).subspan(key.writes.first, key.writes.count);
  }
  std::span<const Read> reads(const Key& key) const {
    return std::span(reads_).subspan(key.reads.first, key.reads.count);
  }
  // Indices into writes(). For a list, the ordered appends come first, then the unread ones.
  std::span<const uint32_t> order(const Key& key) const {
    return std::span(order_).subspan(key.writes.first, key.writes.count);
  }
  // The ambiguous register reads. They do not appear in reads().
  std::span<const OpenRead> open_reads() const { return open_reads_; }
  // The candidate writes of `read`, as indices into writes().
  std::span<const uint32_t> sources(const OpenRead& read) const {
    return std::span(sources_).subspan(read.sources.first, read.sources.count);
  }
  // A copy in which open read i observed the write `found[i]`. Open reads beyond the end of
  // `found`, or with kUnknown, are dropped.
  Versions decided(std::span<const uint32_t> found) const;
  // The position of `write` in its key's order().
  uint32_t place(uint32_t write) const { return place_[write]; }

  bool happened(uint32_t transaction) const { return happened_[transaction] != 0; }
  // A transaction's invocation and return, as estimates of its snapshot and commit points. ended()
  // is kNever if the outcome is unknown.
  uint64_t began(uint32_t transaction) const { return began_[transaction]; }
  uint64_t ended(uint32_t transaction) const { return ended_[transaction]; }
  // The version number that the store gave the transaction's writes, if known.
  std::optional<uint64_t> stored_as(uint32_t transaction) const {
    return stored_as_.empty() ? std::nullopt : stored_as_[transaction];
  }
  bool has_order() const { return !stored_as_.empty(); }
  const std::vector<Anomaly>& anomalies() const { return anomalies_; }

  // For IsolationDefect.
  void forget(AnomalyKind kind) {
    std::erase_if(anomalies_, [&](const Anomaly& anomaly) { return anomaly.kind == kind; });
  }

  uint64_t committed() const { return committed_; }  // transactions that ended ok
  // The number of unsupported steps, such as those that are not reads, writes or appends.
  uint64_t foreign_steps() const { return foreign_; }
  // The number of list elements whose writer is ambiguous.
  uint64_t ambiguous_elements() const { return ambiguous_; }
  std::span<const RepeatedElement> repeated_elements() const { return repeated_; }

 private:
  friend class VersionReader;

  std::vector<Key> keys_;
  std::vector<Write> writes_;
  std::vector<Read> reads_;
  std::vector<OpenRead> open_reads_;
  std::vector<uint32_t> sources_;
  std::vector<uint32_t> order_;
  std::vector<uint32_t> place_;
  std::vector<uint8_t> happened_;
  std::vector<uint64_t> began_;
  std::vector<uint64_t> ended_;
  std::vector<std::optional<uint64_t>> stored_as_;  // empty: no transaction has a version
  std::vector<Anomaly> anomalies_;
  uint64_t committed_ = 0;
  uint64_t foreign_ = 0;
  uint64_t ambiguous_ = 0;
  std::vector<RepeatedElement> repeated_;
};

}  // namespace seedbed
