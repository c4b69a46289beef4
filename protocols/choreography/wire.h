// News to and from messages.
#pragma once

#include <optional>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/news.h"

namespace seedbed::choreography {

// Valid as long as the message.
NewsView view_of(const wire::Event& message);
void to_wire(const NewsView& news, wire::Event* message);
wire::Publish::Request publish(const NewsView& news);

}  // namespace seedbed::choreography
