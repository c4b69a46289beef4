// Encodes client operations as procedures, and their answers as bytes.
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

// The key that determines the home partition of `operation`: a key that it writes, if there is one.
// The result depends only on the operation.
const std::string& home_key(const Operation& operation);

// The client's name, pinned to `home`. It is part of the key that records the client's last
// operation in that partition.
std::string name_at(uint32_t client, Partition home);
// The key that records a pending restart of the client's transaction.
std::string again_key(uint32_t client, Partition home);
// The same key, for a `name` from name_at().
std::string again_key(std::string_view name);

}  // namespace seedbed::calvin
