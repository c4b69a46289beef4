#include "protocols/outbox/consumer.h"

#include "protocols/parts/services/calls.h"

namespace seedbed::outbox {
namespace {

using services::call_until;

constexpr Site kConsumerJitter("outbox.consumer.jitter", ChoiceClass::kAmbient);
constexpr Duration kPatience = 1s;

}  // namespace

void Consumer::start() {
  if (!machine_.recover()) return;
  const Duration patience = kPatience + options_.extra_time;
  for (;; env_.sleep(options_.poll)) {
    wire::Pull::Request pull;
    pull.set_most(options_.batch_events);
    const auto pulled =
        call_until<wire::Pull>(env_, kConsumerJitter, {options_.queue, env_.now() + patience},
                               [&](uint64_t) { return pull; });
    if (!pulled || pulled->deliveries().empty()) continue;
    wire::Acknowledge::Request done;
    for (const auto& delivery : pulled->deliveries()) {
      act_on(from_wire(delivery.event()));
      done.add_numbers(delivery.number());
    }
    if (options_.rules.acknowledges_late()) machine_.await();
    // If this does not arrive, the events come again.
    (void)call_until<wire::Acknowledge>(env_, kConsumerJitter,
                                        {options_.queue, env_.now() + patience},
                                        [&](uint64_t) { return done; });
  }
}

void Consumer::act_on(const Event& event) {
  const bool has_acted = machine_.state().has_acted(event.id);
  if (has_acted) env_.reached("outbox.event_came_again");
  if (!options_.rules.acts(has_acted)) return;
  (void)machine_.change(kEffect, encode_effect(event));
  wire::Effect effect;
  to_wire(event, effect.mutable_event());
  env_.probe(effect);
}

}  // namespace seedbed::outbox
