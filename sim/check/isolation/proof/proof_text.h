// A proof in words, for anomalies whose edges had to be concluded.
#pragma once

#include <string>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/proof/isolation_certificate.h"

namespace seedbed {

struct ProofText {
  std::vector<uint32_t> also;      // entries that are named, too: behind the shown ones, as T4, ...
  std::vector<std::string> steps;  // "T2 wrote x before T1, or else: T1 read x from T2; ..."
};

// Why each edge of the anomaly's circle holds that no read shows by itself. Empty if all do, or if
// the proof is too long to be read.
ProofText tell_proof(const History& history, const ShownAnomaly& anomaly,
                     const IsolationCertificate& certificate);

// Of each anomaly of the verdict, unless the history is large.
void find_reasons(const History& history, IsolationVerdict* verdict);

}  // namespace seedbed
