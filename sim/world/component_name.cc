#include "sim/world/component_name.h"

#include <algorithm>

#include "sim/core/component_event.h"

namespace seedbed {
namespace {

// Scopes `hash` by each name of the path, the innermost first.
uint64_t hash_within(std::string_view path, uint64_t hash) {
  const size_t end = path.find(kComponentSeparator);
  if (end != std::string_view::npos) hash = hash_within(path.substr(end + 1), hash);
  return scoped_hash(hash_bytes(path.substr(0, end)), hash);
}

}  // namespace

std::string ComponentName::directory() const {
  std::string directory = path_;
  std::replace(directory.begin(), directory.end(), kComponentSeparator, '/');
  return directory;
}

bool ComponentName::is_within(const ComponentName& other) const {
  return this == &other || path_.starts_with(other.path_ + kComponentSeparator);
}

const MessageType& ComponentName::scoped(const MessageType& plain) {
  const MessageType*& known = by_plain_hash_[{1, plain.hash}];
  if (known == nullptr) {
    ScopedType& added = types_.emplace_back();
    added.name = path_ + kComponentSeparator + std::string(plain.name);
    added.type = {.name = added.name, .hash = hash_within(path_, plain.hash)};
    known = &added.type;
  }
  return *known;
}

}  // namespace seedbed
