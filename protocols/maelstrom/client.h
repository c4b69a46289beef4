// Session: a client of programs. For each attempt it picks a server, and lets its workload turn the
// operation into requests.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "protocols/maelstrom/endpoint.h"
#include "protocols/maelstrom/replies.h"
#include "sim/workload/client.h"

namespace seedbed::maelstrom {

class Session final : public Client {
 public:
  using Ask = Response (*)(Session& session, const Operation& operation);
  struct Options {
    Ask ask;
    const Replies& replies;
    Duration timeout;
    bool retries;  // also after a time-out
  };

  Session(Env& env, Directory directory, const Options& options)
      : endpoint_(env, std::move(directory)), options_(options) {}

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return options_.retries; }

  // For workloads. Both block, and return a reply of the right shape. After an error, or without a
  // reply, `call` does not return: it ends the attempt. `try_call` returns the error.
  Json call(const std::string& type, Json fields = Json::object());
  Json try_call(const std::string& type, Json fields);
  // Later requests of this attempt go to the next server.
  void move_on() { ++server_; }
  // What the client remembers from one operation to the next.
  Json& memory() { return memory_; }

 private:
  Endpoint endpoint_;
  Options options_;
  uint64_t operation_ = 0;
  uint64_t server_ = 0;
  Json memory_ = Json::object();
};

// Failed if the error is definite; else unknown.
Response response_after(const Json& error);

}  // namespace seedbed::maelstrom
