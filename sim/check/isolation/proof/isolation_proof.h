// Edges as certificates name them. Private to isolation_proof.cc and case_proof.cc.
#pragma once

#include <vector>

#include "sim/check/isolation/circle.h"
#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/versions.h"

namespace seedbed {

std::vector<ProvenEdge> proven(const Circle& circle, const History& history,
                               const Versions& versions);

}  // namespace seedbed
