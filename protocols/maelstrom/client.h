// Session: a client of the nodes under test. For each attempt it picks a server, and its workload
// turns the operation into requests.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "protocols/maelstrom/endpoint.h"
#include "protocols/maelstrom/replies.h"
#include "sim/workload/client.h"

namespace seedbed::maelstrom {

struct ClientRequest;

class Session final : public Client {
 public:
  using Ask = Response (*)(Session& session, const Operation& operation);
  struct Options {
    Ask ask;
    const Replies& replies;
    Duration timeout;
    bool retries;  // whether to retry after a timeout too
  };

  Session(Env& env, Directory directory, const Options& options)
      : endpoint_(env, std::move(directory)), options_(options) {}

  Response attempt(const Operation& what, uint64_t operation) override;
  bool retries_are_safe() const override { return options_.retries; }

  // Both block, send one request, and return a reply of the expected shape. On an error or a
  // timeout, call() ends the attempt and does not return, while try_call() returns the error.
  Json call(const std::string& type, Json fields = Json::object());
  Json try_call(const std::string& type, Json fields);
  // Blocks. Like call(), but returns only the result in the reply.
  Json result_of(const ClientRequest& request);
  // Later requests of this attempt go to the next server.
  void move_on() { ++server_; }
  // State that the workload keeps between this client's operations.
  Json& memory() { return memory_; }

 private:
  Endpoint endpoint_;
  Options options_;
  uint64_t operation_ = 0;
  uint64_t server_ = 0;
  Json memory_ = Json::object();
};

// The outcome of an operation that got `error`: fail if the error is definite, otherwise info.
Response response_after(const Json& error);

}  // namespace seedbed::maelstrom
