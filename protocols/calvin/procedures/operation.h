// Operations of clients as procedures, and answers as bytes.
#pragma once

#include <string>
#include <string_view>

#include "protocols/calvin/core/types.h"
#include "sim/history/operation.h"

namespace seedbed::calvin {

std::string encode(const Operation& operation);
Operation decode_operation(std::string_view procedure);
std::string encode(const Response& answer);
Response decode_answer(std::string_view bytes);

// The key by which an operation is at home somewhere: one that it writes, if it writes any. The
// same operation always has the same.
const std::string& home_key(const Operation& operation);

// The name of a client where its last operation is remembered: in the home of that operation.
std::string name_at(uint32_t client, Partition home);
// Where it stands that a transaction must be put in order again.
std::string again_key(uint32_t client, Partition home);
// The same by name_at() the client.
std::string again_key(std::string_view name);

}  // namespace seedbed::calvin
