// Conversions between events and messages.
#pragma once

#include <optional>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/choreography/core/news.h"

namespace seedbed::choreography {

// The result is valid as long as `message`.
NewsView view_of(const wire::Event& message);
void to_wire(const NewsView& news, wire::Event* message);
wire::Publish::Request publish(const NewsView& news);

}  // namespace seedbed::choreography
