#include "protocols/choreography/wire.h"

namespace seedbed::choreography {

NewsView view_of(const wire::Event& message) {
  return {.order = message.order(),
          .what = static_cast<What>(message.what()),
          .step = message.step(),
          .why = message.why(),
          .input = message.input()};
}

void to_wire(const NewsView& news, wire::Event* message) {
  message->set_order(news.order.data(), news.order.size());
  message->set_what(static_cast<wire::What>(news.what));
  message->set_step(news.step.data(), news.step.size());
  message->set_why(news.why.data(), news.why.size());
  message->set_input(news.input.data(), news.input.size());
}

wire::Publish::Request publish(const NewsView& news) {
  wire::Publish::Request request;
  to_wire(news, request.add_events());
  return request;
}

}  // namespace seedbed::choreography
