// ComponentName: the identity of a component in one run, and the names that its messages and probes
// have in events (sim/core/component_event.h). The network keeps one object for each component, so
// packets are routed by its address.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "sim/core/flat_table.h"
#include "sim/world/message.h"

namespace seedbed {

class ComponentName {
 public:
  // `path` has the names of the enclosing components first: "db:shard3".
  explicit ComponentName(std::string_view path) : path_(path) {}

  const std::string& path() const { return path_; }
  // The directory of the component's files: "db/shard3".
  std::string directory() const;
  // True if this is `other`, or is nested in it.
  bool is_within(const ComponentName& other) const;

  // The name and hash of `plain` within this component. The result lives as long as this object.
  const MessageType& scoped(const MessageType& plain);

 private:
  struct ScopedType {
    std::string name;
    MessageType type;  // its name points into `name`
  };

  std::string path_;
  std::deque<ScopedType> types_;
  FlatTable<const MessageType*> by_plain_hash_;
};

}  // namespace seedbed
