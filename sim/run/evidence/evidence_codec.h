// The stored form of RunEvidence, which is a Tally. The members `gap_signs` of checkers, results
// and totals have it, and so do workers' messages, hunt stores and shards. All of those only add
// the counts of equal names, and only evidence_codec.cc knows what a name means.
//
//   Tally gap_signs() const override { return encode_evidence(evidence_); }
//   const RunEvidence evidence = decode_evidence(totals.gap_signs);
#pragma once

#include "sim/run/evidence/run_evidence.h"
#include "sim/run/verdict.h"

namespace seedbed {

// Texts may have any bytes. Counts of 0 are left out, and so are records that have no other.
Tally encode_evidence(const RunEvidence& evidence);
// Adds `evidence` to what `stored` has.
void append_evidence(const RunEvidence& evidence, Tally& stored);

// Reads the names of every release, and adds up those that occur twice. It skips a name that it
// does not know, which a later release may have stored.
RunEvidence decode_evidence(const Tally& stored);

// Gives the same as decoding the sum of the two stored forms.
RunEvidence& operator+=(RunEvidence& sum, const RunEvidence& more);

}  // namespace seedbed
