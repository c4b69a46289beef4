// Anomalies: what isolation levels forbid, under the names that Elle gave them.
//
//   info_of(AnomalyKind::kAbortedRead).name;      // "G1a"
//
// Some can be seen in a read and its transaction alone; the others are circles of transactions, of
// which each came before the next (sim/check/isolation/circle.h).
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/check/isolation/isolation_level.h"

namespace seedbed {

enum class AnomalyKind : uint8_t {
  kThinAirRead,        // of what nobody wrote
  kDuplicateElements,  // one read has an element twice
  kAbortedRead,        // of what a transaction wrote that failed
  kIntermediateRead,   // of what its transaction has overwritten
  kFutureRead,         // of what the reader itself writes later
  kIncompatibleOrder,  // two reads of a list, neither of which begins with the other
  kDirtyUpdate,        // built upon what was aborted
  kOwnWriteMissed,     // a transaction does not find what it has written itself
  kInternal,           // it finds something else the second time
  kLostUpdate,         // two overwrite what both had read

  kWriteCircle,      // of what overwrites alone
  kReadCircle,       // and of what reads
  kSingleAnti,       // one of them did not find what the next wrote
  kNonadjacentAnti,  // several did not, but no two that follow each other
  kAdjacentAnti,     // two that follow each other did not
  kUnorderable,      // no order of the writes can explain what was read
};

struct AnomalyInfo {
  AnomalyKind kind{};
  std::string_view name;   // "G1a"
  std::string_view gloss;  // "aborted read"
  // The weakest of those that forbid it; of circles, if neither sessions nor time had to tell.
  IsolationLevel refutes{};
};

inline constexpr size_t kAnomalyKinds = 16;
const AnomalyInfo& info_of(AnomalyKind kind);

}  // namespace seedbed
