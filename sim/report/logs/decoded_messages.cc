#include "sim/report/logs/decoded_messages.h"

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

class DecodedMessages {
 public:
  struct Wording {
    std::string name;
    std::string content;
  };

  explicit DecodedMessages(const ProtocolSpec& protocol) : decode_(protocol.make_caption()) {}

  // Null if the protocol did not understand the message.
  const Wording* find(const TraceEvent& event) {
    if (event.kind == EventKind::kSend && event.payload != nullptr && event.index > last_send_) {
      last_send_ = event.index;
      const std::string text = decode_(event);
      if (const size_t colon = text.find(": "); colon != std::string::npos)
        wordings_[event.id] = {text.substr(0, colon), text.substr(colon + 2)};
    }
    const auto found = event.payload == nullptr ? wordings_.end() : wordings_.find(event.id);
    return found == wordings_.end() ? nullptr : &found->second;
  }

 private:
  std::function<std::string(const TraceEvent& event)> decode_;
  EventIndex last_send_ = kNoEvent;
  std::map<uint64_t, Wording> wordings_;  // by message
};

}  // namespace

bool decodes_messages(const ProtocolSpec& protocol) {
  return subject_of(protocol).has_own_io && protocol.make_caption && protocol.message_name &&
         protocol.content;
}

ProtocolSpec with_decoded_messages(ProtocolSpec protocol) {
  if (!decodes_messages(protocol)) return protocol;
  const auto messages = std::make_shared<DecodedMessages>(protocol);
  protocol.make_caption = nullptr;
  protocol.message_name = [messages, otherwise = protocol.message_name](const TraceEvent& event) {
    const DecodedMessages::Wording* wording = messages->find(event);
    return wording != nullptr ? wording->name : otherwise(event);
  };
  protocol.content = [messages, otherwise = protocol.content](const TraceEvent& event) {
    const DecodedMessages::Wording* wording = messages->find(event);
    return wording != nullptr ? wording->content : otherwise(event);
  };
  return protocol;
}

}  // namespace seedbed
