// Versions: what transactions wrote to each key, and which of it others found.
//
//   const Versions versions(history);
//   for (const Versions::Key& key : versions.keys()) {
//     for (const Versions::Read& read : versions.reads(key)) ... read.found ...
//   }
//
// Lists tell more than registers: whoever reads one finds all that was appended before, in order.
// So the writes of a list that somebody has read are in order; those of a register are not.
//
// Transactions go by their place in the history. Those take part that are known to have happened:
// they ended ok, or somebody has read what they wrote. Made in time linear in the history, but for
// the sorting of each key's writes.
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
  // Places in `writes`, or one of these.
  static constexpr uint32_t kInitial = ~0u;      // nothing had been written
  static constexpr uint32_t kUnknown = ~0u - 1;  // it cannot be told which write it was

  static constexpr uint64_t kNever = ~uint64_t{0};

  struct Write {
    ValueId value = kNoValue;
    uint32_t writer = 0;
    uint32_t step = 0;  // of all steps of the history
    bool last = true;   // of this transaction, to this key
    // An append of what others appended, too, and somebody found: it is not known whose that was.
    bool unclear = false;
  };
  struct Read {
    uint32_t reader = 0;
    uint32_t step = 0;
    // What others had written: the last of it, of a list. Never a write of the reader itself.
    uint32_t found = kInitial;
  };
  // It found a value that several transactions wrote: one of these writes.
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
    Range reads;           // that looked at what others had written
    uint32_t ordered = 0;  // of a list: of so many writes the order is known
    // Of a register: the write that stands for its initial value (written_again.h), or kInitial.
    uint32_t beginning = kInitial;
  };
  // A list element that several transactions appended.
  struct RepeatedElement {
    uint32_t key = 0;
    Range appends;       // places in writes(), of transactions that did not fail
    uint32_t found = 0;  // how many of these the longest read has
  };
  // What is wrong whatever the order of transactions.
  struct Anomaly {
    AnomalyKind kind{};
    uint32_t key = 0;
    ValueId value = kNoValue;
    // Whose fault it is first, who shows it last.
    uint32_t one = 0;
    uint32_t other = 0;
    // The read of kOwnWriteMissed, kInternal and kDuplicateElements. Of kIncompatibleOrder, the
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
  // Places in writes(), of a list first those in order, then those that nobody has read.
  std::span<const uint32_t> order(const Key& key) const {
    return std::span(order_).subspan(key.writes.first, key.writes.count);
  }
  // Reads of registers which no other part of this has, as it is open what they found.
  std::span<const OpenRead> open_reads() const { return open_reads_; }
  // Places in writes().
  std::span<const uint32_t> sources(const OpenRead& read) const {
    return std::span(sources_).subspan(read.sources.first, read.sources.count);
  }
  // The same, if each of the first open reads had found that one of its sources. The others are
  // left out, as are those with kUnknown.
  Versions decided(std::span<const uint32_t> found) const;
  // Where a write stands in the order of its key.
  uint32_t place(uint32_t write) const { return place_[write]; }

  bool happened(uint32_t transaction) const { return happened_[transaction] != 0; }
  // When it began, and when it returned, as far as the history knows: a guess at when it read, and
  // when what it wrote appeared. kNever: nobody knows its end.
  uint64_t began(uint32_t transaction) const { return began_[transaction]; }
  uint64_t ended(uint32_t transaction) const { return ended_[transaction]; }
  // By which its store orders what it wrote; nullopt: nobody knows.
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
  // Steps that are neither reads nor writes nor appends, which nothing here understands.
  uint64_t foreign_steps() const { return foreign_; }
  // Elements of lists that several transactions appended: it is not known whose they are.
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
