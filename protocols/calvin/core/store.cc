// Invariant: each key has at most one version from the last complete epoch or earlier.
#include "protocols/calvin/core/store.h"

#include <algorithm>
#include <utility>

#include "sim/core/hash.h"

namespace seedbed::calvin {
namespace {

uint64_t hash_of_held(const std::string& key, std::string_view value) {
  return hash_bytes(value, hash_bytes(key));
}

}  // namespace

uint64_t hash_of(const std::string& key, const Value& value) {
  return value ? hash_of_held(key, *value) : 0;
}

uint64_t hash_of(const Data& data) {
  uint64_t sum = 0;
  for (const auto& [key, value] : data) sum += hash_of_held(key, value);
  return sum;
}

Store::Store(Epoch completed, const Data& data) : completed_(completed), hash_(hash_of(data)) {
  for (const auto& [key, value] : data) {
    keys_[key] = {{.epoch = completed, .value = value}};
    names_.insert(names_.end(), key);
  }
}

Value Store::read(const std::string& key) const {
  const auto* place = keys_.find(key);
  return place == nullptr ? std::nullopt : place->second.back().value;
}

void Store::write(Epoch epoch, const std::string& key, const Value& value) {
  Versions& versions = keys_[key];
  if (versions.empty()) names_.insert(key);
  written_[epoch].insert(key);
  if (!versions.empty() && versions.back().epoch >= epoch) {
    versions.back().value = value;
  } else {
    versions.push_back({.epoch = epoch, .value = value});
  }
}

std::vector<std::pair<std::string, std::string>> Store::beginning_with(
    std::string_view prefix) const {
  std::vector<std::pair<std::string, std::string>> found;
  for (auto key = names_.lower_bound(std::string(prefix));
       key != names_.end() && key->starts_with(prefix); ++key) {
    if (Value value = read(*key)) found.emplace_back(*key, *std::move(value));
  }
  return found;
}

const Value& Store::as_of(const Versions& versions, Epoch epoch) {
  const auto later = std::find_if(versions.begin(), versions.end(),
                                  [&](const Version& version) { return version.epoch > epoch; });
  static const Value kNone;
  return later == versions.begin() ? kNone : std::prev(later)->value;
}

void Store::complete(Epoch epoch) {
  auto* const written = written_.find(epoch);
  const Epoch before = completed_;
  completed_ = epoch;
  if (written == written_.end()) return;
  for (const std::string& key : written->second) {
    Versions& versions = keys_.at(key);
    hash_ += hash_of(key, as_of(versions, epoch)) - hash_of(key, as_of(versions, before));
    while (versions.size() > 1 && versions[1].epoch <= epoch) versions.erase(versions.begin());
    if (versions.size() > 1 || versions.front().value) continue;
    keys_.erase(key);
    names_.erase(key);
  }
  written_.erase(written);
}

Data Store::state(Epoch epoch) const {
  Data data;
  for (const std::string& key : names_) {
    if (const Value& value = as_of(keys_.at(key), epoch))
      data.emplace_hint(data.end(), key, *value);
  }
  return data;
}

}  // namespace seedbed::calvin
