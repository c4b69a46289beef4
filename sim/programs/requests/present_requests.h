// Gives the requests of a kept trial the form that the user's examples have now.
//
//   adopt_present_requests(trial, examples.request())   // {"POST /buy is now POST /orders"}
#pragma once

#include <string>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

// A request of the trial belongs to the example with its route, or else to the one that is most
// like it. It takes that example's service, path, headers and body. It keeps its own variables and
// values, by which the users of a trial differ. A request without one clear example is dropped, and
// ConfigError is thrown if it is a tested one. Returns a sentence for each request that has changed
// or was dropped.
std::vector<std::string> adopt_present_requests(
    Trial& trial, const google::protobuf::RepeatedPtrField<Request>& present);

}  // namespace seedbed::examples
