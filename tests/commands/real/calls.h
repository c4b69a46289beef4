// A small service that the tests of Env call.
#pragma once

#include <cstdint>

#include "sim/world/env.h"
#include "tests/commands/real/notes.pb.h"

namespace seedbed {

inline notes::Double::Response doubled(const notes::Double::Request& request) {
  notes::Double::Response response;
  response.set_number(2 * request.number());
  return response;
}

inline void serve_doubles(Env& env) {
  env.serve<notes::Double>(
      [](NodeId, const notes::Double::Request& request) { return doubled(request); });
}

inline Result<uint64_t> call_double(Env& env, NodeId server, uint64_t number, Duration timeout) {
  notes::Double::Request request;
  request.set_number(number);
  const auto response = env.call<notes::Double>(server, request, timeout);
  if (!response) return response.error();
  return response->number();
}

// Repeats the call until the server is up and answers.
inline uint64_t double_by(Env& env, NodeId server, uint64_t number) {
  for (;;) {
    if (const Result<uint64_t> result = call_double(env, server, number, 100ms)) return *result;
  }
}

}  // namespace seedbed
