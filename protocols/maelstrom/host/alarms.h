// Alarms: a program's timers. Each is a reply that the program gets at a set time of its node's
// clock: the end of a sleep, or the timeout of a request.
#pragma once

#include <functional>
#include <map>

#include "protocols/maelstrom/body.h"
#include "sim/world/env.h"

namespace seedbed::maelstrom {

class Alarms {
 public:
  // Starts a fiber that calls `ring` with the reply of each alarm that expires.
  Alarms(Env& env, std::function<void(Json reply)> ring);

  // Schedules `reply` for `after` from now, replacing any alarm with the same `in_reply_to`.
  void set(Duration after, Json reply);
  void cancel(const Json& in_reply_to);

 private:
  using Queue = std::multimap<NodeTime, Json>;

  void run();

  Env& env_;
  std::function<void(Json reply)> ring_;
  Queue queue_;
  std::map<Json, Queue::iterator> by_request_;
  Signal changed_;
};

}  // namespace seedbed::maelstrom
