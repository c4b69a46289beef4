#include "sim/check/replicas/key_values.h"

#include <cstddef>
#include <utility>

namespace seedbed {
namespace {

constexpr size_t kMaxUndoEntries = 1024;

}  // namespace

uint64_t KeyValueLog::add(const std::vector<KeyValue>& changed, bool replaces_all) {
  const size_t entries_before = undo_.size();
  if (replaces_all) {
    for (auto& [key, value] : values_) undo_.push_back({key, std::move(value)});
    values_.clear();
  }
  for (const auto& [key, value] : changed) {
    const auto [known, is_new] = values_.try_emplace(key, value);
    if (is_new) {
      undo_.push_back({key, std::nullopt});
    } else if (known->second != value) {
      undo_.push_back({key, std::exchange(known->second, value)});
    }
  }
  position_ += undo_.size() - entries_before;
  while (undo_.size() > kMaxUndoEntries) undo_.pop_front();
  return position_;
}

std::optional<KeyValueLog::Values> KeyValueLog::at(uint64_t position) const {
  if (position > position_ || position_ - position > undo_.size()) return std::nullopt;
  Values values = values_;
  auto undo = undo_.rbegin();
  for (uint64_t left = position_ - position; left > 0; --left, ++undo) {
    if (undo->value) {
      values[undo->key] = *undo->value;
    } else {
      values.erase(undo->key);
    }
  }
  return values;
}

std::optional<DifferingKey> differing_key(const KeyValueLog::Values& first,
                                          const KeyValueLog::Values& second) {
  std::optional<DifferingKey> one_sided;
  for (const auto& [key, value] : first) {
    const auto other = second.find(key);
    if (other == second.end()) {
      if (!one_sided) one_sided = {key, value, std::nullopt};
    } else if (other->second != value) {
      return DifferingKey{key, value, other->second};
    }
  }
  if (one_sided) return one_sided;
  for (const auto& [key, value] : second) {
    if (!first.contains(key)) return DifferingKey{key, std::nullopt, value};
  }
  return std::nullopt;
}

}  // namespace seedbed
