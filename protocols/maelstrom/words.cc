#include "protocols/maelstrom/words.h"

#include "protocols/maelstrom/body.h"
#include "protocols/maelstrom/host/disk_service.h"
#include "protocols/maelstrom/maelstrom.pb.h"
#include "sim/check/payload.h"
#include "sim/programs/records/words.h"

namespace seedbed::maelstrom {
namespace {

Json body_in(const TraceEvent& event) {
  const auto* message = dynamic_cast<const wire::Message*>(event.payload);
  return message == nullptr ? Json() : parse_object(message->body());
}

}  // namespace

std::string caption(const TraceEvent& event) {
  if (payload_as<wire::Breakdown>(event) != nullptr) return "BREAKS DOWN";
  const auto* effect = payload_as<wire::Effect>(event);
  return effect == nullptr ? programs::caption_of_record(event)
                           : effect->what() + " " + effect->subject();
}

std::string name_of_message(const TraceEvent& event) {
  const std::string type = type_of(body_in(event));
  return type.empty() ? "message" : type;
}

std::string content(const TraceEvent& event) {
  return event.kind == EventKind::kDurable ? records_text(event.bytes)
                                           : fields_text(body_in(event));
}

}  // namespace seedbed::maelstrom
