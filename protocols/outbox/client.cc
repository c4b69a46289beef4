#include "protocols/outbox/client.h"

#include "protocols/outbox/outbox.pb.h"
#include "protocols/parts/calls/retries.h"
#include "protocols/parts/idempotent/store.h"

namespace seedbed::outbox {
namespace {

using idempotent::Command;
using idempotent::Function;
using idempotent::Status;

constexpr Site kAny("outbox.client.any_replica", ChoiceClass::kAmbient);
constexpr calls::Policy kRetryPolicy{.attempt_timeout = 250ms, .pause = 10ms};

Function function_of(const std::string& name) {
  if (name == kPut) return Function::kPut;
  if (name == kAppend) return Function::kAppend;
  if (name == kCas) return Function::kCas;
  CHECK(name == kDelete);
  return Function::kDelete;
}

}  // namespace

Response OutboxClient::attempt(const Operation& what, uint64_t operation) {
  return what.function == kGet ? get(what.key) : change(what, operation);
}

NodeId OutboxClient::any() { return replicas_[env_.random(kAny, replicas_.size())]; }

Response OutboxClient::change(const Operation& what, uint64_t operation) {
  wire::Operate::Request request;
  request.set_command(idempotent::encode(Command{.function = function_of(what.function),
                                                 .client = number(env_.self()),
                                                 .sequence = operation,
                                                 .key = what.key,
                                                 .value = what.argument,
                                                 .expected = what.expected}));
  calls::Retries retries(env_, kRetryPolicy, env_.now() + timeout_);
  for (; retries.next(); retries.back_off()) {
    const auto answer =
        env_.call_adaptive<wire::Operate>(any(), request, retries.adaptive_timeout());
    if (answer && answer->reply() == wire::REPLY_DONE) {
      const Status status{static_cast<uint8_t>(answer->status())};
      if (status == Status::kDone) return Response::done();
      if (status == Status::kMismatch) return Response::mismatch();
      return Response::info("superseded");
    }
  }
  return Response::info("no answer in time");
}

Response OutboxClient::get(const std::string& key) {
  wire::Get::Request request;
  request.set_key(key);
  calls::Retries retries(env_, kRetryPolicy, env_.now() + timeout_);
  for (; retries.next(); retries.back_off()) {
    const auto answer = env_.call_adaptive<wire::Get>(any(), request, retries.adaptive_timeout());
    if (answer && answer->reply() == wire::REPLY_DONE) {
      return answer->found() ? Response::found(answer->value()) : Response::absent();
    }
  }
  return Response::info("no answer in time");
}

}  // namespace seedbed::outbox
