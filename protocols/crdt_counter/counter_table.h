// CounterTable: counters by name, as a replica keeps them. It reports, saves and gossips them all
// again and again, and few have changed in between. So each is put into those forms once for each
// change of its own.
//
//   CounterTable visible;
//   if (visible.merge("k1", theirs)) env.probe(visible.report());
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt_counter/counter.h"
#include "protocols/crdt_counter/counters.h"
#include "protocols/crdt_counter/crdt_counter.pb.h"
#include "protocols/crdt_counter/rules.h"

namespace seedbed::crdt_counter {

class CounterTable {
 public:
  // Learns what `theirs` knows. True if that is something new, as any new key is.
  bool merge(std::string_view key, const PNCounter& theirs, const Rules& rules = Rules());
  bool merge(const Counters& theirs, const Rules& rules = Rules());
  bool merge(const CounterTable& theirs, const Rules& rules = Rules());

  // Null if there is none. Valid until the next merge.
  const PNCounter* find(std::string_view key) const;
  size_t size() const { return rows_.size(); }
  // As bytes_of() says.
  size_t bytes() const { return bytes_; }

  // All of them, by key.
  const StateReport& report() const { return report_; }
  // Adds each, serialized, to a field of StoredPieces.
  void store(PiecesField* field);
  // The very same object until something changes.
  const std::shared_ptr<const Snapshot>& snapshot();

 private:
  struct Row {
    std::string key;
    PNCounter counter;
    size_t bytes = 0;
    // Made when they are needed; empty until then.
    std::string serialized = {};
    Snapshot::value_type frozen = {};
  };

  // Where that key is, or belongs.
  size_t place_of(std::string_view key) const;
  bool merge_at(size_t place, std::string_view key, const PNCounter& theirs, const Rules& rules);

  std::vector<Row> rows_;  // by key
  StateReport report_;     // a counter for each row
  size_t bytes_ = 0;
  std::shared_ptr<const Snapshot> snapshot_;  // null until it is needed
};

}  // namespace seedbed::crdt_counter
