#include "sim/report/event_words.h"

#include <fmt/format.h>

#include <utility>

#include "sim/report/event_log.h"
#include "sim/report/payload_fields.h"
#include "sim/report/text.h"
#include "sim/world/log_line.pb.h"
#include "sim/world/published_text.h"

namespace seedbed {
namespace {

std::string readable(const google::protobuf::Message& message) {
  constexpr size_t kWidestField = 2000;
  return decoded_payload(message, kWidestField);
}

}  // namespace

EventWords::EventWords(std::vector<std::string> nodes, const ProtocolSpec* protocol)
    : words_(std::move(nodes)), protocol_(protocol) {}

std::string EventWords::tell(const TraceEvent& event) {
  const auto time = std::chrono::floor<std::chrono::microseconds>(event.time);
  return fmt::format("{}  {}", time_text(time), plain(sentence(event)));
}

std::string EventWords::sentence(const TraceEvent& event) {
  const std::string who = words_.name_of(event.node);
  switch (event.kind) {
    case EventKind::kInvoke:
      return fmt::format("{} asks {} (operation {})", who, operations_.tell(event), event.id);
    case EventKind::kReturn:
      return fmt::format("{} is told of operation {}: {}", who, event.id, operations_.tell(event));
    case EventKind::kProbe: return probe(event);
    default: break;
  }
  if (event.kind != EventKind::kSend && event.kind != EventKind::kReceive) {
    return words_.sentence(event);
  }
  const bool sends = event.kind == EventKind::kSend;
  const bool is_wrapped = protocol_ != nullptr && protocol_->message_name && protocol_->content;
  std::string text =
      fmt::format("{} {} {} #{} {} {}", who, sends ? "sends" : "receives",
                  is_wrapped ? protocol_->message_name(event) : message_name(event.name), event.id,
                  sends ? "to" : "from", words_.name_of(event.peer));
  if (!sends && event.value > 0) text += fmt::format(" (copy {})", event.value);
  if (event.payload == nullptr) return text;
  return text + ": " + (is_wrapped ? protocol_->content(event) : readable(*event.payload));
}

std::string EventWords::probe(const TraceEvent& event) const {
  const std::string who = words_.name_of(event.node);
  if (event.payload == nullptr) return words_.sentence(event);
  if (const auto* line = dynamic_cast<const world::LogLine*>(event.payload)) {
    return fmt::format("{} logs: {}", who, line->text());
  }
  if (const auto* variable = dynamic_cast<const world::Published*>(event.payload))
    return fmt::format("{} publishes {}", who, published_text(*variable));
  const bool captions = protocol_ != nullptr && protocol_->caption;
  const std::string caption = captions ? protocol_->caption(event) : "";
  return fmt::format("{} says {}{}: {}", who, caption.empty() ? "" : caption + ", ",
                     short_type(event.name), readable(*event.payload));
}

}  // namespace seedbed
