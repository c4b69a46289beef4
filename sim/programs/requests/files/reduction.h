// Reduces a recording to its different requests, and to those that they need.
//
//   POST /users, POST /users, POST /login as the second user, GET /users/2, GET /users/1
//
// Here the last request is dropped, because it has the shape of the one before. The second stays,
// because the login needs it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples::files {

// A recording of at most so many requests stays whole.
inline constexpr size_t kShortRecording = 20;

// True for a preflight of CORS, and for a request whose reply does not end, such as a WebSocket's.
bool is_stream_or_preflight(const Request& request);

// Keeps the order of `requests`, which have their roles and replies. Also empties the replies that
// are large or no text. If it drops requests, it says so in `left_out`, where the recording is
// called `name`.
void reduce_recording(std::vector<Request>& requests, std::string_view name,
                      std::vector<std::string>& left_out);
// Only says which of them stay.
std::vector<bool> kept_requests(const std::vector<Request>& requests, std::string_view name,
                                std::vector<std::string>& left_out);

// "products", "product_id" and "productIds" have one stem, and "id" has an empty one.
std::string stem_of_name(std::string_view name);

}  // namespace seedbed::examples::files
