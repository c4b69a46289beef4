// The durable state of coordinators and participants, field by field, for the check Recovered.
#pragma once

#include "protocols/two_phase_commit/records.h"
#include "sim/world/state_fields.h"

namespace seedbed::two_phase_commit {

// Describes what the journal up to `end` must give after a crash. Writes that were not voted on are
// left out, and so are outcomes, which a participant forgets without a record.
void describe_durable(const ParticipantImage& state, Place end, StateFields& fields);
void describe_durable(const CoordinatorImage& state, Place end, StateFields& fields);

}  // namespace seedbed::two_phase_commit
