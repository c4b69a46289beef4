// VersionReader: makes Versions of a history. Private to versions.cc and version_*.cc.
#pragma once

#include <span>
#include <vector>

#include "sim/check/isolation/versions.h"

namespace seedbed {

class VersionReader {
 public:
  VersionReader(const History& history, std::span<const uint32_t> assignment, Versions* versions);
  void read();

 private:
  static constexpr uint32_t kNone = ~0u;
  static constexpr uint32_t kNoAppend = ~0u;  // of an element that no valid append explains

  using Key = Versions::Key;
  using Write = Versions::Write;
  using Read = Versions::Read;

  struct Seen {  // of a key, by the transaction that is looked at
    uint32_t transaction = kNone;
    uint32_t step = kNone;        // the last on this key
    uint32_t first_read = kNone;  // if the first on this key was a read
    uint32_t write = kNone;       // the last, in writes
  };
  struct Ask {
    uint32_t reader = 0;
    uint32_t step = 0;
    uint32_t before = kNone;   // the step before it on the same key
    ValueId value = kNoValue;  // what a register gave
  };

  struct Occurrences {  // of one value, in the list that a step read
    uint32_t step = kNone;
    uint32_t count = 0;
  };

  void number_keys();
  void lay_out();
  void look_at(uint32_t transaction);
  void write(uint32_t transaction, uint32_t step, uint32_t key);
  void sort_writes();
  void find_beginning();

  void read_register(uint32_t key);
  bool is_initial(ValueId value) const;
  void check_internal(uint32_t key, const Ask& ask);
  bool finds_own(const Ask& ask) const;
  void read_value(uint32_t key, const Ask& ask);
  void report_bad_read(uint32_t key, const Ask& ask, Range same);

  void read_list(uint32_t key);
  Ask longest(Range asks) const;
  void find_appends(uint32_t key, const Ask& ask, std::vector<uint32_t>* appends);
  bool is_ambiguous(uint32_t key, uint32_t write);
  void order_writes(uint32_t key, const Ask& longest);
  void check_program_order(uint32_t key, const Ask& longest);
  void read_elements(uint32_t key, const Ask& ask, const Ask& longest);
  void check_own_appends(uint32_t key, const Ask& ask, bool compatible);
  void look_for_future_reads(uint32_t key, const Ask& longest);

  void look_for_lost_updates(uint32_t key);

  bool has_failed(uint32_t transaction) const { return failed_[transaction] != 0; }
  const Entry& entry(uint32_t transaction) const { return history_.entries()[transaction]; }
  std::span<const ValueId> elements(uint32_t step) const {
    return history_.elements(history_.parts().steps[step]);
  }
  // The places of all writes of `value` to `key`.
  Range writes_of(const Key& key, ValueId value) const;
  void add(AnomalyKind kind, uint32_t key, ValueId value, uint32_t one, uint32_t other,
           uint32_t step = Versions::kUnknown) {
    to_.anomalies_.push_back({kind, key, value, one, other, step});
  }

  const History& history_;
  std::span<const uint32_t> assignment_;
  Versions& to_;
  ValueId initial_ = kNoValue;  // of registers, by the convention

  std::vector<uint8_t> failed_;      // of each transaction
  std::vector<uint32_t> number_;     // of a key, by ValueId
  std::vector<uint32_t> previous_;   // of a step: the one before it on the same key
  std::vector<uint32_t> own_write_;  // and the last of those that wrote
  std::vector<bool> overwritten_;    // a first read, whose transaction writes the key later
  std::vector<Ask> asked_;           // reads, by key
  std::vector<Range> asks_;          // of each key
  std::vector<Seen> seen_;
  std::vector<bool> registers_;    // keys that are written as registers
  std::vector<bool> unsupported_;  // by ValueId: keys that are inserted or deleted
  // Of a list: the write of each element of the longest read, kNoAppend, or kUnknown if ambiguous.
  std::vector<uint32_t> at_;
  std::vector<Occurrences> occurrences_;  // by the first write of a value
};

}  // namespace seedbed
