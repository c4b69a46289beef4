#include "protocols/primary_backup/client.h"

#include <algorithm>
#include <utility>

#include "protocols/parts/calls/retries.h"
#include "protocols/parts/idempotent/client_commands.h"
#include "protocols/primary_backup/store.h"

namespace seedbed::primary_backup {
namespace {

constexpr Site kFirst("primary_backup.client.first_replica", ChoiceClass::kAmbient);
constexpr Site kAny("primary_backup.client.any_replica", ChoiceClass::kAmbient);
constexpr Site kAgain("primary_backup.client.asks_the_silent", ChoiceClass::kAmbient);
constexpr calls::Policy kRetryPolicy{.attempt_timeout = 200ms, .pause = 10ms};

}  // namespace

PrimaryBackupClient::PrimaryBackupClient(Env& env, std::vector<NodeId> replicas, Duration timeout,
                                         wire::Reads reads)
    : env_(env),
      timeout_(timeout),
      reads_(reads),
      asked_(std::move(replicas)),
      silent_(asked_.size()) {
  asked_.presume(env.random(kFirst, asked_.size()));
}

Response PrimaryBackupClient::attempt(const Operation& what, uint64_t operation) {
  if (what.function == kGet) return read(what.key);
  return write(what, operation);
}

Response PrimaryBackupClient::write(const Operation& what, uint64_t operation) {
  wire::Write::Request request;
  request.set_command(encode(idempotent::command_of(what, env_.self(), operation)));
  for (calls::Retries retries(env_, kRetryPolicy, env_.now() + timeout_); retries.next();) {
    const auto answer =
        env_.call_adaptive<wire::Write>(asked_.server(), request, retries.adaptive_timeout());
    if (answer && answer->reply() == wire::REPLY_DONE) {
      token_ = std::max(token_, answer->index());
      return idempotent::response_to(static_cast<Status>(answer->status()));
    }
    const bool wait = answer && answer->reply() == wire::REPLY_NOT_NOW;
    if (wait || !asked_.redirect(NodeId{answer ? answer->primary() : 0})) retries.back_off();
  }
  return Response::info("no answer in time");
}

Response PrimaryBackupClient::read(const std::string& key) {
  wire::Read::Request request;
  request.set_key(key);
  request.set_by(reads_);
  request.set_token(reads_ == wire::TOKEN ? token_ : 0);
  for (calls::Retries retries(env_, kRetryPolicy, env_.now() + timeout_); retries.next();) {
    if (reads_ != wire::PRIMARY) asked_.presume(any());
    const auto answer =
        env_.call_adaptive<wire::Read>(asked_.server(), request, retries.adaptive_timeout());
    if (answer && answer->reply() == wire::REPLY_DONE) {
      token_ = std::max(token_, answer->index());
      return answer->found() ? Response::found(answer->value()) : Response::absent();
    }
    if (answer && answer->reply() == wire::REPLY_MOVED) {
      return idempotent::response_to(Status::kWrongStore);
    }
    if (!answer) silent_ = asked_.index();
    const bool wait = answer && answer->reply() == wire::REPLY_NOT_NOW;
    if (wait || !asked_.redirect(NodeId{answer ? answer->primary() : 0})) retries.back_off();
  }
  return Response::info("no answer in time");
}

size_t PrimaryBackupClient::any() {
  constexpr uint64_t kSeldom = 8;
  const size_t one = env_.random(kAny, asked_.size());
  if (one != silent_ || env_.random(kAgain, kSeldom) == 0) return one;
  return (one + 1) % asked_.size();
}

}  // namespace seedbed::primary_backup
