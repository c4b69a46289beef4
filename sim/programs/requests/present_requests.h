// Gives the requests of a kept trial the form that the user's examples have now.
//
//   adopt_present_requests(trial, examples.request())   // {"POST /buy is now POST /orders"}
#pragma once

#include <string>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

// A request of the trial belongs to the example with its route, or else to the one at its place in
// the file, if that has its method. It takes that example's service, path, headers and body. It
// keeps its own variables and values, by which the users of a trial differ. A request that has no
// example is dropped, and ConfigError is thrown if it is a tested one. Returns a sentence for each
// route that has changed or was dropped.
std::vector<std::string> adopt_present_requests(
    Trial& trial, const google::protobuf::RepeatedPtrField<Request>& present);

}  // namespace seedbed::examples
