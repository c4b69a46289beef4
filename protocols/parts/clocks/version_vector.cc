#include "protocols/parts/clocks/version_vector.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed::clocks {

VersionVector::VersionVector(Entries entries) : entries_(std::move(entries)) {
  if (!std::is_sorted(entries_.begin(), entries_.end()))
    std::sort(entries_.begin(), entries_.end());
  std::erase_if(entries_, [](const auto& entry) { return entry.second == 0; });
}

bool VersionVector::contains(const VersionVector& other) const {
  auto mine = entries_.begin();
  for (const auto& [replica, number] : other.entries_) {
    while (mine != entries_.end() && mine->first < replica) ++mine;
    if (mine == entries_.end() || mine->first != replica || mine->second < number) return false;
  }
  return true;
}

void VersionVector::add(const Dot& dot) {
  if (dot.number == 0) return;
  auto place = entries_.begin();
  while (place != entries_.end() && place->first < dot.replica) ++place;  // there are few entries
  if (place == entries_.end() || place->first != dot.replica) {
    entries_.insert(place, {dot.replica, dot.number});
  } else {
    place->second = std::max(place->second, dot.number);
  }
}

void VersionVector::merge(const VersionVector& other) {
  if (contains(other)) return;
  Entries merged;
  merged.reserve(entries_.size() + other.entries_.size());
  auto mine = entries_.begin();
  for (const auto& [replica, number] : other.entries_) {
    while (mine != entries_.end() && mine->first < replica) merged.push_back(*mine++);
    const bool both = mine != entries_.end() && mine->first == replica;
    merged.emplace_back(replica, both ? std::max(number, (mine++)->second) : number);
  }
  merged.insert(merged.end(), mine, entries_.end());
  entries_ = std::move(merged);
}

void VersionVector::intersect(const VersionVector& other) {
  for (auto& [replica, number] : entries_) number = std::min(number, other.of(replica));
  std::erase_if(entries_, [](const auto& entry) { return entry.second == 0; });
}

void VersionVector::forget(ReplicaId replica) {
  std::erase_if(entries_, [&](const auto& entry) { return entry.first == replica; });
}

uint64_t VersionVector::updates() const {
  uint64_t updates = 0;
  for (const auto& entry : entries_) updates += entry.second;
  return updates;
}

Order compare(const VersionVector& a, const VersionVector& b) {
  if (a == b) return Order::kEqual;
  if (b.contains(a)) return Order::kBefore;
  return a.contains(b) ? Order::kAfter : Order::kConcurrent;
}

std::string to_string(const VersionVector& version) {
  std::string text;
  for (const auto& [replica, number] : version.entries()) {
    text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", to_string(replica), number);
  }
  return "{" + text + "}";
}

}  // namespace seedbed::clocks
