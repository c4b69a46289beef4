#include "protocols/choreography/client.h"

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/wire.h"
#include "protocols/parts/services/calls.h"
#include "protocols/parts/shop/order.h"
#include "protocols/parts/shop/records.h"
#include "sim/history/purchases.h"

namespace seedbed::choreography {
namespace {

constexpr Site kClientJitter("choreography.client.jitter", ChoiceClass::kAmbient);
constexpr Duration kAnswerTime = 250ms;
// An impatient customer cancels the order after this time.
constexpr Duration kHaste = 60ms;

}  // namespace

Response ShopClient::attempt(const Operation& what, uint64_t operation) {
  const saga::Order order{.item = what.key, .customer = what.argument, .pieces = what.amount};
  const std::string name =
      to_string(saga::SagaId{.client = number(env_.self()), .number = operation});
  News news{
      .order = name, .what = What::kPlaced, .step = std::string(kCustomer), .input = encode(order)};
  wire::Ask::Request question;
  question.set_order(name);
  bool told = false;
  const NodeTime begun = env_.now();
  calls::Retries retries(env_, services::retry_policy(kClientJitter, kAnswerTime),
                         begun + options_.timeout);
  for (; retries.next(); retries.back_off()) {
    const AdaptiveTimeout patience = retries.adaptive_timeout();
    const bool cancels = what.function == kOrderInHaste && news.what == What::kPlaced &&
                         env_.now() >= begun + kHaste;
    if (told && cancels) {
      news.what = What::kUnwanted;
      news.why = "cancelled";
      told = false;
    }
    if (!told) told = env_.call_adaptive<wire::Publish>(options_.bus, publish(news), patience).ok();
    const auto answer = env_.call_adaptive<wire::Ask>(options_.monitor, question, patience);
    const wire::Fate fate = answer ? answer->fate() : wire::FATE_OPEN;
    if (fate == wire::FATE_COMPLETES) return Response::found(std::string(kShipped));
    if (fate == wire::FATE_TURNED) return Response::found(answer->why());
    if (told && fate == wire::FATE_STUCK) return Response::info("an operator sees to it");
  }
  return Response::info("no answer in time");
}

}  // namespace seedbed::choreography
