// payload_as: the payload of an event, if it is of one type. For checkers that see many messages
// and want few: another type is told by the hash in the event's header, without a look at it.
//
//   if (const auto* vote = payload_as<wire::RequestVote>(event)) ...
//
// One that says which types it reads is not called for the others:
//
//   bool needs(Topic topic) const override { return is_about<wire::RequestVote>(topic); }
#pragma once

#include <google/protobuf/message.h>

#include <string_view>
#include <typeinfo>

#include "sim/core/event.h"
#include "sim/core/hash.h"

namespace seedbed {

[[gnu::cold]] inline uint64_t hash_of_type(const google::protobuf::Descriptor& type) {
  return hash_bytes(type.full_name());
}

template <class T>
[[gnu::always_inline]] inline uint64_t hash_of_type() {
  static const uint64_t type = hash_of_type(*T::descriptor());
  return type;
}

// For EventSink::needs(): whether payloads of that topic are of one of these types.
template <class... Types>
bool is_about(Topic topic) {
  return ((topic.type == hash_of_type<Types>()) || ...);
}

// The payload of any event, if it is a T. Quick where it is one.
template <class T>
const T* payload_if(const TraceEvent& event) {
  const bool is = event.payload != nullptr && typeid(*event.payload) == typeid(T);
  return is ? static_cast<const T*>(event.payload) : nullptr;
}

// The payload of a `send` or `probe` event, whose values are hashes of their types (sim/core/
// event.h); null if it is of another type, or if there is none. Valid as long as the event is.
template <class T>
[[gnu::always_inline]] inline const T* payload_as(const TraceEvent& event) {
  return event.value == hash_of_type<T>() ? payload_if<T>(event) : nullptr;
}

// The same for a `receive` event, which has the name of the type.
template <class T>
const T* received_as(const TraceEvent& event) {
  static const std::string_view type = T::descriptor()->full_name();
  return event.name == type ? payload_if<T>(event) : nullptr;
}

}  // namespace seedbed
