// The bodies of Maelstrom's messages: JSON objects with a `type`, and perhaps a `msg_id` that the
// reply repeats as `in_reply_to`.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "sim/core/ids.h"

namespace seedbed::maelstrom {

using Json = nlohmann::json;

enum class ErrorCode : int {
  kTimeout = 0,
  kNodeNotFound = 1,
  kNotSupported = 10,
  kUnavailable = 11,
  kMalformed = 12,
  kCrash = 13,
  kAbort = 14,
  kNoSuchKey = 20,
  kKeyExists = 21,
  kPreconditionFailed = 22,
  kConflict = 30,
};

Json error(ErrorCode code, std::string_view text);
bool is_error(const Json& body);
bool is_error(const Json& body, ErrorCode code);
// An error which says that the request had no effect, and never will.
bool is_refusal(const Json& body);

// Null if it is absent, or `object` is none.
const Json& field(const Json& object, const std::string& name);
// Empty if it has none.
std::string type_of(const Json& body);
// `body` as the reply to `request`. Without a type it gets the request's, with "_ok".
Json reply_to(const Json& request, Json body);
// Where a process begins to number its requests, so that no reply to an earlier one fits.
uint64_t first_message_id(Incarnation incarnation);

// Deeper values would overflow the stack of a fiber.
inline constexpr int kDeepestJson = 64;
// Null unless it is a JSON object of at most that depth.
Json parse_object(std::string_view text);
// On one line, with keys in order. Bytes that are no UTF-8 become U+FFFD.
std::string to_line(const Json& value);
// For a sentence: what is long is cut.
std::string excerpt(const Json& value);
// "key=1 value=5": all but its type and ids.
std::string fields_text(const Json& body);

}  // namespace seedbed::maelstrom
