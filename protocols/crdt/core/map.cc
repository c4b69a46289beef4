#include "protocols/crdt/core/map.h"

#include <algorithm>

namespace seedbed::crdt {
namespace {

void take_all(const std::string& path, const Entries& entries, Change* change) {
  Part& part = (*change)[path];
  for (const Entry& entry : entries) part.taken.push_back(entry.dot);
}

}  // namespace

std::vector<std::string> Map::fields() const {
  std::vector<std::string> fields;
  const std::string below = path_ + "/";
  const Store::Paths& paths = store_.paths();
  for (auto place = paths.lower_bound(below); place != paths.end(); ++place) {
    const std::string_view path = place->first;
    if (!path.starts_with(below)) break;
    const std::string_view field =
        path.substr(below.size()).substr(0, path.substr(below.size()).find('/'));
    if (fields.empty() || fields.back() != field) fields.emplace_back(field);
  }
  // Paths sort differently from names: "map:a-b/x" comes before "map:a/x".
  std::sort(fields.begin(), fields.end());
  return fields;
}

Change Map::remove(std::string_view field) const {
  Change change;
  const std::string at = path_.empty() ? std::string(field) : path_ + "/" + std::string(field);
  if (!store_.at(at).empty()) take_all(at, store_.at(at), &change);
  const std::string below = at + "/";
  const Store::Paths& paths = store_.paths();
  for (auto place = paths.lower_bound(below);
       place != paths.end() && place->first.starts_with(below); ++place) {
    take_all(place->first, place->second, &change);
  }
  return change;
}

}  // namespace seedbed::crdt
