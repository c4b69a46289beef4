// Invariant: of each key, one version at most is as old as the last complete epoch, or older.
#include "protocols/calvin/core/store.h"

#include <algorithm>

#include "sim/core/hash.h"

namespace seedbed::calvin {

uint64_t hash_of(const std::string& key, const Value& value) {
  return value ? hash_bytes(*value, hash_bytes(key)) : 0;
}

uint64_t hash_of(const Data& data) {
  uint64_t sum = 0;
  for (const auto& [key, value] : data) sum += hash_of(key, value);
  return sum;
}

Store::Store(Epoch completed, const Data& data) : completed_(completed), hash_(hash_of(data)) {
  for (const auto& [key, value] : data) keys_[key] = {{.epoch = completed, .value = value}};
}

Value Store::read(const std::string& key) const {
  const auto place = keys_.find(key);
  return place == keys_.end() ? std::nullopt : place->second.back().value;
}

void Store::write(Epoch epoch, const std::string& key, const Value& value) {
  Versions& versions = keys_[key];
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
  for (auto place = keys_.lower_bound(std::string(prefix));
       place != keys_.end() && place->first.starts_with(prefix); ++place) {
    const Value& value = place->second.back().value;
    if (value) found.emplace_back(place->first, *value);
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
  const auto written = written_.extract(epoch);
  const Epoch before = completed_;
  completed_ = epoch;
  if (written.empty()) return;
  for (const std::string& key : written.mapped()) {
    Versions& versions = keys_.at(key);
    hash_ += hash_of(key, as_of(versions, epoch)) - hash_of(key, as_of(versions, before));
    while (versions.size() > 1 && versions[1].epoch <= epoch) versions.erase(versions.begin());
    if (versions.size() == 1 && !versions.front().value) keys_.erase(key);
  }
}

Data Store::state(Epoch epoch) const {
  Data data;
  for (const auto& [key, versions] : keys_) {
    if (const Value& value = as_of(versions, epoch)) data.emplace_hint(data.end(), key, *value);
  }
  return data;
}

}  // namespace seedbed::calvin
