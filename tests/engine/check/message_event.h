// Builds the event that checks see when a node sends a message or reports its
// state.
//
//   checker.on_event(message_event(EventKind::kSend, server, response, client));
#pragma once

#include <google/protobuf/message.h>

#include "sim/core/event.h"
#include "sim/core/hash.h"

namespace seedbed {

// The message must outlive the event.
inline TraceEvent message_event(EventKind kind, NodeId node,
                                const google::protobuf::Message& message, NodeId peer = {}) {
  TraceEvent event;
  event.kind = kind;
  event.node = node;
  event.peer = peer;
  event.value = hash_bytes(message.GetDescriptor()->full_name());
  event.payload = &message;
  return event;
}

}  // namespace seedbed
