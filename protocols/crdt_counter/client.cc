#include "protocols/crdt_counter/client.h"

#include <string>
#include <utility>

#include "protocols/crdt_counter/crdt_counter.pb.h"

namespace seedbed::crdt_counter {
namespace {

constexpr Site kReplica("crdt_counter.replica_asked", ChoiceClass::kAmbient);

// An increment or a decrement. What answers another operation counts as no answer, here and below.
template <class Rpc>
Response change(Env& env, NodeId replica, const Operation& what, uint64_t operation,
                Duration timeout) {
  typename Rpc::Request request;
  request.set_key(what.key);
  request.set_amount(static_cast<uint64_t>(what.amount));
  request.set_operation(operation);
  const auto answer = env.call_adaptive<Rpc>(replica, std::move(request), {.least = timeout});
  if (!answer) return Response::after(answer.error());
  return answer->operation() == operation ? Response::done() : Response::after(Error::kTimeout);
}

Response read(Env& env, NodeId replica, const Operation& what, Duration timeout) {
  Read::Request request;
  request.set_key(what.key);
  const auto answer = env.call_adaptive<Read>(replica, std::move(request), {.least = timeout});
  return answer ? Response::number_is(answer->value()) : Response::after(answer.error());
}

void change(const std::string& account, int64_t amount, Move::Request* request) {
  Change& change = *request->add_changes();
  change.set_key(account);
  change.set_amount(amount);
}

Response move(Env& env, NodeId replica, const Operation& what, uint64_t operation,
              Duration timeout) {
  const bool transfers = what.function == kTransfer;
  const std::vector<std::string> cover = transfers ? std::vector{what.key} : what.accounts;
  Move::Request request;
  change(what.key, -what.amount, &request);
  if (transfers) change(what.argument, what.amount, &request);
  for (const std::string& account : cover) request.add_cover(account);
  request.set_opening(opening_balance(cover));
  request.set_operation(operation);
  const auto answer = env.call_adaptive<Move>(replica, std::move(request), {.least = timeout});
  if (!answer) return Response::after(answer.error());
  if (answer->operation() != operation) return Response::after(Error::kTimeout);
  switch (answer->answer()) {
    case COUNTED: return Response::done();
    case TOO_LITTLE: return Response::insufficient();
    default: return Response::fail("others have the right to what is left, and cannot be reached");
  }
}

Response read_all(Env& env, NodeId replica, const Operation& what, Duration timeout) {
  ReadAll::Request request;
  for (const std::string& account : what.accounts) request.add_keys(account);
  const auto answer = env.call_adaptive<ReadAll>(replica, std::move(request), {.least = timeout});
  if (!answer) return Response::after(answer.error());
  const bool has_all = answer->values_size() == static_cast<int>(what.accounts.size());
  if (!has_all) return Response::after(Error::kTimeout);
  std::vector<Balance> balances;
  for (size_t i = 0; i < what.accounts.size(); ++i) {
    const std::string& account = what.accounts[i];
    const int64_t gained = answer->values(static_cast<int>(i));
    balances.push_back({.account = account, .amount = opening_balance(account) + gained});
  }
  return Response::balances_are(std::move(balances));
}

}  // namespace

CounterClient::CounterClient(Env& env, std::vector<NodeId> replicas, Duration timeout)
    : env_(env), replicas_(std::move(replicas)), timeout_(timeout) {}

Response CounterClient::attempt(const Operation& what, uint64_t operation) {
  const NodeId replica = replicas_[env_.random(kReplica, replicas_.size())];
  if (what.function == kRead) return read(env_, replica, what, timeout_);
  if (what.function == kReadAll) return read_all(env_, replica, what, timeout_);
  if (what.amount <= 0) return Response::fail("the amount must be positive");
  if (what.function == kIncrement) {
    return change<Increment>(env_, replica, what, operation, timeout_);
  }
  if (what.function == kDecrement) {
    return change<Decrement>(env_, replica, what, operation, timeout_);
  }
  if (what.function == kTransfer || what.function == kWithdraw) {
    return move(env_, replica, what, operation, timeout_);
  }
  return Response::fail("a counter cannot do that");
}

}  // namespace seedbed::crdt_counter
