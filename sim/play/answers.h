// Answers the requests of the page, which web/src/play/requests.ts describes. The HTTP server of
// `seedbed play` and the worker of the static site both pass their requests to it.
//
//   const Answer answer = answer_request(session, "act", body);
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "sim/play/session.h"

namespace seedbed::play {

struct Answer {
  unsigned status = 200;  // as in HTTP
  std::string body;
};

// Blocks while an action repeats the run. A request that fails gets a `Refusal`.
Answer answer_request(Session& session, std::string_view name, std::string_view body);

// Returns the text that `work` makes, or a `Refusal` if it throws BadRequest or ConfigError.
Answer answer_with(const std::function<std::string()>& work);
Answer refused(unsigned status, std::string_view reason);

// Throws BadRequest.
Json parse_request(std::string_view body);
// Bytes that are no UTF-8 are replaced.
std::string json_text(const Json& json);

}  // namespace seedbed::play
