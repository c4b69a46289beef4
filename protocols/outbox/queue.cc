#include "protocols/outbox/queue.h"

namespace seedbed::outbox {

void Queue::start() {
  if (!machine_.recover()) return;
  for (const auto& [number, event] : machine_.state().events()) waiting_.insert(event.id);
  env_.serve<wire::Publish>(
      [this](NodeId, const wire::Publish::Request& request) -> Result<wire::Publish::Response> {
        for (const wire::Event& event : request.events()) take(from_wire(event));
        machine_.await();
        return wire::Publish::Response();
      });
  env_.serve<wire::Pull>(
      [this](NodeId, const wire::Pull::Request& request) -> Result<wire::Pull::Response> {
        wire::Pull::Response response = pull(request.most());
        machine_.await();
        return response;
      });
  env_.serve<wire::Acknowledge>(
      [this](NodeId,
             const wire::Acknowledge::Request& request) -> Result<wire::Acknowledge::Response> {
        for (const uint64_t number : request.numbers()) drop(number);
        machine_.await();
        return wire::Acknowledge::Response();
      });
}

void Queue::take(const Event& event) {
  const bool waits = !waiting_.insert(event.id).second;
  if (waits) env_.reached("outbox.published_again");
  if (!rules_.takes(waits)) return;
  (void)machine_.change(kPublished, encode_published(machine_.state().last() + 1, event));
}

void Queue::drop(uint64_t number) {
  const auto event = machine_.state().events().find(number);
  if (event == machine_.state().events().end()) return;
  waiting_.erase(event->second.id);
  delivered_.erase(number);
  (void)machine_.change(kTaken, encode_number(number));
}

wire::Pull::Response Queue::pull(size_t most) {
  wire::Pull::Response response;
  for (const auto& [number, event] : machine_.state().events()) {
    if (response.deliveries_size() >= static_cast<int>(most)) break;
    const auto last = delivered_.find(number);
    if (last != delivered_.end()) {
      if (env_.now() < last->second + redeliver_) continue;
      env_.reached("outbox.delivered_again");
    }
    delivered_[number] = env_.now();
    auto* delivery = response.add_deliveries();
    delivery->set_number(number);
    to_wire(event, delivery->mutable_event());
  }
  return response;
}

}  // namespace seedbed::outbox
