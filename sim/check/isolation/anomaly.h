// Anomalies: what isolation levels forbid, under the names that Elle gave them.
//
//   info_of(AnomalyKind::kAbortedRead).name;      // "G1a"
//
// Some anomalies are visible in a single read and its transaction. The others are cycles in the
// dependency graph (sim/check/isolation/circle.h).
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/check/isolation/isolation_level.h"

namespace seedbed {

enum class AnomalyKind : uint8_t {
  kThinAirRead,        // a read of a value that was never written
  kDuplicateElements,  // one read has an element twice
  kAbortedRead,        // a read of an aborted transaction's write
  kIntermediateRead,   // a read of a value that its own writer later overwrote
  kFutureRead,         // a read of the reader's own later write
  kIncompatibleOrder,  // two reads of a list, neither a prefix of the other
  kDirtyUpdate,        // a write based on an aborted write
  kOwnWriteMissed,     // a transaction does not see its own write
  kInternal,           // a repeated read in one transaction returns a different value
  kLostUpdate,         // two transactions read the same version and both overwrite it

  kWriteCircle,      // a cycle of ww edges
  kReadCircle,       // a cycle of ww and wr edges
  kSingleAnti,       // a cycle with exactly one rw edge
  kNonadjacentAnti,  // a cycle with several rw edges, no two adjacent
  kAdjacentAnti,     // a cycle with two adjacent rw edges
  kUnorderable,      // no version order explains the reads
};

struct AnomalyInfo {
  AnomalyKind kind{};
  std::string_view name;   // "G1a"
  std::string_view gloss;  // "aborted read"
  // The weakest level that forbids the anomaly; for a cycle, assuming that it has only data edges.
  IsolationLevel refutes{};
};

inline constexpr size_t kAnomalyKinds = 16;
const AnomalyInfo& info_of(AnomalyKind kind);

}  // namespace seedbed
