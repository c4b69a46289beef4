// Bank models that are only selected by name; the others are in sim/check/model/model.h.
#pragma once

#include "sim/check/model/model.h"

namespace seedbed {

// Like bank_model(), but balances may be negative.
const Model& indebted_bank_model();

}  // namespace seedbed
