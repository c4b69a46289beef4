// Alarms: replies that a program gets when its clock has come so far: the ends of its sleeps, and
// the time-outs of its requests.
#pragma once

#include <functional>
#include <map>

#include "protocols/maelstrom/body.h"
#include "sim/world/env.h"

namespace seedbed::maelstrom {

class Alarms {
 public:
  // Starts a fiber, which calls `ring`.
  Alarms(Env& env, std::function<void(Json reply)> ring);

  // Replaces an alarm with the same `in_reply_to`.
  void set(Duration after, Json reply);
  void cancel(const Json& in_reply_to);

 private:
  using Queue = std::multimap<NodeTime, Json>;

  void keep_ringing();

  Env& env_;
  std::function<void(Json reply)> ring_;
  Queue queue_;
  std::map<Json, Queue::iterator> by_request_;
  Signal changed_;
};

}  // namespace seedbed::maelstrom
