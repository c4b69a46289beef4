#include "sim/check/isolation/anomaly.h"

#include <array>

#include "sim/core/check.h"

namespace seedbed {
namespace {

using Kind = AnomalyKind;
using Level = IsolationLevel;

constexpr std::array<AnomalyInfo, kAnomalyKinds> kAnomalies = {{
    {Kind::kThinAirRead, "thin-air-read", "nobody wrote what was found", Level::kReadUncommitted},
    {Kind::kDuplicateElements, "duplicate-elements", "one append, found twice",
     Level::kReadUncommitted},
    {Kind::kAbortedRead, "G1a", "aborted read", Level::kReadCommitted},
    {Kind::kIntermediateRead, "G1b", "intermediate read", Level::kReadCommitted},
    {Kind::kFutureRead, "future-read", "found before it was written", Level::kReadCommitted},
    {Kind::kIncompatibleOrder, "incompatible-order", "reads disagree on the order of appends",
     Level::kReadCommitted},
    {Kind::kDirtyUpdate, "dirty-update", "built upon what was aborted", Level::kReadCommitted},
    {Kind::kOwnWriteMissed, "internal", "a transaction misses its own write",
     Level::kMonotonicAtomicView},
    {Kind::kInternal, "internal", "a transaction finds two states of one key", Level::kReadAtomic},
    {Kind::kLostUpdate, "lost-update", "two overwrote what both had read", Level::kSnapshot},
    {Kind::kWriteCircle, "G0", "write cycle", Level::kReadUncommitted},
    {Kind::kReadCircle, "G1c", "circular information flow", Level::kReadCommitted},
    {Kind::kSingleAnti, "G-single-item", "read skew", Level::kSnapshot},
    {Kind::kNonadjacentAnti, "G-nonadjacent-item", "long fork", Level::kSnapshot},
    {Kind::kAdjacentAnti, "G2-item", "write skew", Level::kSerializable},
    {Kind::kUnorderable, "cyclic-versions", "no order of the writes explains what was read",
     Level::kSerializable},
}};

}  // namespace

const AnomalyInfo& info_of(AnomalyKind kind) {
  const AnomalyInfo& info = kAnomalies.at(static_cast<size_t>(kind));
  SEEDBED_CHECK(info.kind == kind);
  return info;
}

}  // namespace seedbed
