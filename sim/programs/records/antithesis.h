// Translates the records of the Antithesis SDKs (protocol 1.1) into ours.
#pragma once

#include "sim/programs/records/json.h"

namespace seedbed::programs {

// True if `record` has the form of an SDK's record: a single field, which is not `type`.
bool is_sdk_record(const Json& record);
// The same assertion, declaration, near miss or observation as one of our records. Null for a
// record that means nothing here. A malformed assertion stays malformed.
Json from_sdk_record(const Json& record);

}  // namespace seedbed::programs
