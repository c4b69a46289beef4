#include "protocols/crdt/checks/object_history.h"

#include <algorithm>
#include <utility>

#include "protocols/crdt/checks/true_history.h"

namespace seedbed::crdt {
namespace {

// Enough for a few recent versions of each replica. A miss costs one pass over all updates.
constexpr size_t kMaxSnapshots = 24;

bool made_earlier(const Deed* a, const Deed* b) { return a->sequence < b->sequence; }

bool makes_obsolete(const Deed& later, const Deed& earlier) {
  if (later.function == "delete") {
    return later.sees(earlier) && (earlier.key == later.key || lies_in(earlier.key, later.key));
  }
  if (later.key != earlier.key) return false;
  if (later.function == "write") return later.replaces(earlier);
  // The remaining types are sets and flags. A removal from a two-phase set is permanent.
  if (!later.sees(earlier) || later.argument != earlier.argument) return false;
  return type_named_by(later.key) != "once-set" || earlier.function != "remove";
}

void apply_to_live(const Deed& deed, ObjectHistory::Deeds& live) {
  const bool only_adds_up =
      deed.function == "increment" || deed.function == "decrement" || deed.function == "checkout";
  if (!only_adds_up) {
    std::erase_if(live, [&](const Deed* earlier) { return makes_obsolete(deed, *earlier); });
  }
  if (deed.function == "delete") return;
  live.insert(std::upper_bound(live.begin(), live.end(), &deed, made_earlier), &deed);
}

}  // namespace

bool lies_in(std::string_view key, std::string_view outer) {
  return key.size() > outer.size() && key.starts_with(outer) && key[outer.size()] == '/';
}

std::string_view type_named_by(std::string_view key) {
  const std::string_view field = key.substr(key.rfind('/') + 1);
  const size_t colon = field.find(':');
  return colon == std::string_view::npos ? "counter" : field.substr(0, colon);
}

void ObjectHistory::add(const Deed& deed) {
  drop_snapshots_with(deed.dot);
  by_dot_.emplace(deed.dot, &deed);
}

void ObjectHistory::forget(const clocks::Dot& dot) {
  drop_snapshots_with(dot);
  by_dot_.erase(dot);
}

void ObjectHistory::drop_snapshots_with(const clocks::Dot& dot) {
  std::erase_if(snapshots_, [&](const Snapshot& one) { return one.version.contains(dot); });
}

ObjectHistory::Deeds ObjectHistory::between(const clocks::VersionVector& known,
                                            const clocks::VersionVector& seen) const {
  Deeds deeds;
  for (const auto& [replica, number] : seen.entries()) {
    const clocks::Dot last{.replica = replica, .number = number};
    auto next = by_dot_.lower_bound(known.next(replica));
    for (; next != by_dot_.end() && next->first <= last; ++next) deeds.push_back(next->second);
  }
  std::sort(deeds.begin(), deeds.end(), made_earlier);
  return deeds;
}

ObjectHistory::Snapshot& ObjectHistory::at(const clocks::VersionVector& seen) {
  Snapshot* base = nullptr;
  for (Snapshot& one : snapshots_) {
    const bool is_closer = base == nullptr || one.applied > base->applied;
    if (is_closer && seen.contains(one.version)) base = &one;
  }
  const Deeds news = between(base == nullptr ? clocks::VersionVector() : base->version, seen);
  Snapshot next;
  if (base != nullptr) {
    base->last_use = ++uses_;
    if (news.empty()) return *base;
    next = {.version = base->version, .live = base->live, .value = {}, .applied = base->applied};
  }
  for (const Deed* deed : news) {
    apply_to_live(*deed, next.live);
    next.version.add(deed->dot);
  }
  next.applied += news.size();
  next.last_use = ++uses_;
  if (snapshots_.size() < kMaxSnapshots) return snapshots_.emplace_back(std::move(next));
  const auto oldest = std::min_element(
      snapshots_.begin(), snapshots_.end(),
      [](const Snapshot& a, const Snapshot& b) { return a.last_use < b.last_use; });
  return *oldest = std::move(next);
}

}  // namespace seedbed::crdt
