#include "protocols/parts/mover/client.h"

#include <utility>

#include "protocols/parts/calls/retries.h"
#include "protocols/parts/idempotent/client_commands.h"

namespace seedbed::mover {
namespace {

constexpr Site kRouterBackoff("mover.router.backoff", ChoiceClass::kAmbient);
constexpr calls::Policy kRedirects{
    .pause = 1ms, .jitter = 2ms, .longest_jitter = 50ms, .site = &kRouterBackoff};
// An attempt ends after this time, however often it is redirected.
constexpr Duration kAttemptTime = 1s;

}  // namespace

Router::Router(Env& env, RoutingCache cache, Connect connect, const Rules& rules)
    : env_(env), cache_(std::move(cache)), connect_(std::move(connect)), rules_(rules) {}

Response Router::attempt(const Operation& what, uint64_t operation) {
  for (calls::Retries retries(env_, kRedirects, env_.now() + kAttemptTime); retries.next();) {
    if (const std::optional<Routing>& routing = cache_.routing()) {
      Client& owner = client_of(routing->owner(ring::position_of(what.key)));
      Response response = owner.attempt(what, operation);
      if (response.ok()) return response;
      if (response.output != idempotent::kKeyMoves) {
        if (rules_.refreshes_after_silence()) cache_.refresh();
        // An earlier attempt may have reached another store, so a refusal proves nothing.
        return Response::info(response.output.value_or(""));
      }
      env_.reached("mover.redirected");
    }
    if (!cache_.refresh()) retries.back_off();
  }
  return Response::info("no store serves the key");
}

Client& Router::client_of(StoreId store) {
  std::unique_ptr<Client>& client = clients_[store];
  if (client == nullptr) client = connect_(store);
  return *client;
}

}  // namespace seedbed::mover
