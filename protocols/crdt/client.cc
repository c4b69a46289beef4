#include "protocols/crdt/client.h"

#include <utility>

#include "protocols/crdt/core/carts.h"
#include "protocols/crdt/core/objects.h"

namespace seedbed::crdt {
namespace {

// Applies `what` to `cart`. An `add` lists articles ("apple pear") and adds one of each. The other
// functions name one article in their key (cart:ann/apple).
void apply(const Operation& what, Cart* cart) {
  const std::string article(last_field(what.key));
  if (what.function == kIncrement) (*cart)[article] += what.amount;
  if (what.function == kDecrement) (*cart)[article] -= what.amount;
  if (what.function == kDelete) cart->erase(article);
  if (what.function != kAdd) return;
  for (const std::string_view each : words_in(what.argument)) ++(*cart)[std::string(each)];
}

}  // namespace

ObjectClient::ObjectClient(Env& env, std::vector<NodeId> replicas, wire::Carts carts,
                           Duration timeout)
    : env_(env), replicas_(std::move(replicas)), carts_(carts), timeout_(timeout) {}

Response ObjectClient::attempt(const Operation& what, uint64_t operation) {
  // Round robin by operation number, so that a retry goes to the same replica.
  const NodeId replica = chosen_.contains(operation)
                             ? chosen_.at(operation)
                             : replicas_[(number(env_.self()) + operation) % replicas_.size()];
  const std::string cart = whole_cart(what.key);
  if (what.function == kRead) {
    const auto answer = read(replica, cart.empty() ? what.key : cart);
    return answer ? Response::found(answer->value()) : Response::after(answer.error());
  }
  wire::Change::Request request;
  request.set_key(what.key);
  request.set_function(what.function);
  request.set_argument(what.argument);
  request.set_amount(what.amount);
  request.set_operation(operation);
  if (!cart.empty()) return change_cart(replica, cart, what, std::move(request));
  return change(replica, request);
}

Result<wire::Read::Response> ObjectClient::read(NodeId replica, const std::string& key) {
  wire::Read::Request request;
  request.set_key(key);
  return env_.call_adaptive<wire::Read>(replica, std::move(request), {.least = timeout_});
}

Response ObjectClient::change(NodeId replica, const wire::Change::Request& request) {
  const auto answer = env_.call_adaptive<wire::Change>(replica, request, {.least = timeout_});
  if (!answer) return Response::after(answer.error());
  // A response to another operation counts as a timeout.
  if (answer->operation() != request.operation()) return Response::after(Error::kTimeout);
  if (answer->ask() != 0) return change(NodeId{answer->ask()}, request);
  return answer->refused() ? Response::fail("that type cannot do that") : Response::done();
}

std::string ObjectClient::whole_cart(const std::string& key) const {
  if (!key.starts_with("cart:")) return "";
  const std::string name(name_in(key));
  switch (carts_) {
    case wire::LAST_WRITER: return "register:" + name;
    case wire::SIBLINGS: return "siblings:" + name;
    case wire::UNITED: return "united:" + name;
    default: return "";
  }
}

Response ObjectClient::change_cart(NodeId replica, const std::string& cart, const Operation& what,
                                   wire::Change::Request request) {
  *request.mutable_meant() = wire::Change::Request(request);
  request.set_key(cart);
  if (what.function != "checkout") {
    const auto found = read(replica, cart);
    if (!found) return Response::after(Error::kUnavailable);  // nothing was changed
    Cart changed = united({found->siblings().begin(), found->siblings().end()});
    apply(what, &changed);
    request.set_function("write");
    request.set_argument(to_text(changed));
    *request.mutable_read() = found->seen();
  }
  return change(replica, request);
}

}  // namespace seedbed::crdt
