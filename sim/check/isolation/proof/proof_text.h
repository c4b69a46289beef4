// Formats the proof of an anomaly whose edges were inferred.
#pragma once

#include <string>
#include <vector>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/proof/isolation_certificate.h"

namespace seedbed {

struct ProofText {
  std::vector<uint32_t> also;      // further entries, numbered after the shown ones: T4, ...
  std::vector<std::string> steps;  // "T2 wrote x before T1, or else: T1 read x from T2; ..."
};

// Justifies each edge of the anomaly's cycle that no read shows directly. Empty if there is no such
// edge, or if the proof is too long to read.
ProofText tell_proof(const History& history, const ShownAnomaly& anomaly,
                     const IsolationCertificate& certificate);

// Sets `proof` and `also` in each anomaly of `verdict`, unless the history is large.
void find_reasons(const History& history, IsolationVerdict* verdict);

}  // namespace seedbed
