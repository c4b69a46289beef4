// How an event names the component that it belongs to.
//
// A component's messages, probes and operations have its name as a prefix ("left:put"), and its
// files lie in its directory ("left/wal/1"). Where an event carries the hash of its name, that hash
// is scoped, too. Components nest: "db:shard3:put", "db/shard3/wal/1".
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/core/event.h"
#include "sim/core/hash.h"

namespace seedbed {

inline constexpr char kComponentSeparator = ':';

// The hash of a name within the component whose own name has the hash `component`.
constexpr uint64_t scoped_hash(uint64_t component, uint64_t name) {
  return std::rotl(name, 1) ^ component;
}
constexpr uint64_t unscoped_hash(uint64_t component, uint64_t scoped) {
  return std::rotr(scoped ^ component, 1);
}

// True if events of this kind can belong to a component. The others concern a whole node or run.
bool can_belong_to_component(EventKind kind);

// The event as `component` knows it, without the prefix; nothing if it does not have that prefix.
std::optional<TraceEvent> within_component(std::string_view component, const TraceEvent& event);

// True if an event of this kind and name belongs to `component`.
bool belongs_to_component(std::string_view component, EventKind kind, std::string_view name);

}  // namespace seedbed
