// The JSON in which the workers of a search answer.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace seedbed {

using WorkerJson = nlohmann::ordered_json;

// A program may print bytes that are not UTF-8.
inline std::string to_message(const WorkerJson& json) {
  return json.dump(-1, ' ', false, WorkerJson::error_handler_t::replace);
}

}  // namespace seedbed
