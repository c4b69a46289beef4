// FieldList: a state as names and values, read from memory. The checks Recovered and CheckpointOK
// use it to name the field that a recovery gets wrong.
//
//   FieldList QueueState::fields() const { return {{"last number", fmt::to_string(last_)}}; }
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace seedbed::services {

using FieldList = std::vector<std::pair<std::string, std::string>>;

}  // namespace seedbed::services
