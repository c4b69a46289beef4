// Fits a kept reproducer to the present code, after an upgrade or an edit has left it unable to
// show whether its bug is fixed. This is `regress --renew`.
//
//   if (kept.result.needs_renewal) renewal = renew(cycle, stored, options);
#pragma once

#include <string>
#include <vector>

#include "sim/driver/cycle.h"

namespace seedbed {

struct Renewal {
  KeptResult kept;  // of the renewed reproducer, which was written only if it is ok
  std::vector<std::string> changes;  // a sentence for each part that was replaced or dropped
};

// Takes the present scenario and requests, keeps what still matches, and judges the result.
// Replaces the file only if that is ok. Blocks and forks. Throws ConfigError and OutputError.
Renewal renew(Cycle& cycle, const StoredReproducer& stored, const KeptOptions& options);

}  // namespace seedbed
