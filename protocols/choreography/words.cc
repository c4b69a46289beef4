#include "protocols/choreography/words.h"

#include <fmt/format.h>

#include "protocols/choreography/choreography.pb.h"
#include "protocols/parts/services/words.h"
#include "sim/check/payload.h"

namespace seedbed::choreography {
namespace {

std::string_view what_text(wire::What what) {
  switch (what) {
    case wire::WHAT_PLACED: return "placed";
    case wire::WHAT_DONE: return "done";
    case wire::WHAT_REFUSED: return "refused";
    case wire::WHAT_UNDONE: return "undone";
    case wire::WHAT_UNWANTED: return "unwanted";
    default: return "unknown";
  }
}

std::string event_text(const wire::Event& event) {
  return fmt::format("{}/{}/{}", event.order(), event.step(), what_text(event.what()));
}

}  // namespace

std::string content(const TraceEvent& event) {
  if (const auto* deliver = payload_as<wire::Deliver::Request>(event))
    return event_text(deliver->event());
  if (const auto* answer = payload_as<wire::Deliver::Response>(event))
    return answer->failed() ? "failed" : "ack";
  const auto* publish = payload_as<wire::Publish::Request>(event);
  if (publish == nullptr) return services::content(event);
  std::string text;
  for (const wire::Event& one : publish->events()) {
    if (!text.empty()) text += ' ';
    text += event_text(one);
  }
  return text;
}

std::string caption(const TraceEvent& event) {
  const auto* stuck = payload_as<wire::Stuck>(event);
  return stuck == nullptr ? "" : fmt::format("STUCK {}", stuck->order());
}

}  // namespace seedbed::choreography
