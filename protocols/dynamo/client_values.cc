#include "protocols/dynamo/client_values.h"

#include <algorithm>
#include <utility>

#include "protocols/crdt/core/carts.h"
#include "protocols/crdt/core/objects.h"
#include "protocols/crdt/core/value_text.h"
#include "protocols/crdt/wire.h"

namespace seedbed::dynamo {
namespace {

Reconciler::Update update_union_cart(const Operation& what,
                                     const std::vector<std::string>& siblings) {
  if (what.function == "checkout") return {};
  crdt::Cart cart = crdt::united(siblings);
  const std::string article(crdt::last_field(what.key));
  if (what.function == kIncrement) {
    cart[article] += what.amount;
  } else if (what.function == kDelete) {
    cart.erase(article);
  } else if (what.function == kAdd) {
    for (const std::string_view each : crdt::words_in(what.argument)) ++cart[std::string(each)];
  } else {
    return {.is_supported = false};
  }
  return {.value = crdt::to_text(cart)};
}

}  // namespace

crdt::Store join_of(const std::vector<std::string>& values) {
  crdt::Store joined;
  for (const std::string& value : values) {
    crdt::wire::State state;
    INVARIANT(state.ParseFromString(value), "a stored value is not the state of a CRDT");
    joined.join(crdt::store_from(state, crdt::Rules()));
  }
  return joined;
}

std::string Reconciler::key_of(const Operation& what) const {
  if (values_ == Values::kPlain) return what.key;
  // A checkout changes "cart:ann" and "orders:ann" at once, so they are one CRDT.
  return std::string(values_ == Values::kCrdt ? crdt::name_in(what.key)
                                              : crdt::outermost(what.key));
}

Response Reconciler::result(const Operation& what, const std::vector<std::string>& siblings) const {
  if (values_ == Values::kCrdt) return Response::found(value_of(join_of(siblings), what.key));
  if (siblings.empty()) return Response::absent();
  if (siblings.size() == 1) return Response::found(siblings.front());
  std::vector<std::string> sorted = siblings;
  std::sort(sorted.begin(), sorted.end());
  return Response::found(crdt::text_of_set(sorted));
}

Reconciler::Update Reconciler::update(const Operation& what,
                                      const std::vector<std::string>& siblings) {
  if (values_ == Values::kCrdt) return update_crdt(what, siblings);
  if (values_ == Values::kUnionCarts) return update_union_cart(what, siblings);
  if (what.function == kDelete) return {};
  return {.is_supported = what.function == kPut || what.function == kBlindPut,
          .value = what.argument};
}

Reconciler::Update Reconciler::update_crdt(const Operation& what,
                                           const std::vector<std::string>& siblings) {
  crdt::Store& state = written_[key_of(what)];
  before_update_ = state;
  state.join(join_of(siblings));
  const crdt::ReplicaId self = clocks::replica_of(env_.self(), number(env_.incarnation()));
  const crdt::Wish wish{.key = what.key,
                        .function = what.function,
                        .argument = what.argument,
                        .amount = what.amount,
                        .now = env_.wall_now().time_since_epoch() / 1us};
  std::optional<crdt::Change> change = change_for(wish, state, self);
  if (!change) return {.is_supported = false};
  state.make(self, *std::move(change));
  crdt::wire::State encoded;
  crdt::store(state, &encoded);
  return {.value = encoded.SerializeAsString()};
}

void Reconciler::discard_update(const Operation& what) {
  if (values_ == Values::kCrdt) written_[key_of(what)] = before_update_;
}

}  // namespace seedbed::dynamo
