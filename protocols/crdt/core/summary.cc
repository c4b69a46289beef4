#include "protocols/crdt/core/summary.h"

#include <algorithm>
#include <utility>

#include "protocols/crdt/core/objects.h"
#include "sim/core/hash.h"

namespace seedbed::crdt {
namespace {

uint64_t with_path(uint64_t hash, const Store::Paths::value_type& place, const Rules& rules) {
  hash = mix(hash, hash_bytes(place.first));
  for (const bool first : {true, false}) {
    for (const Entry& entry : place.second) {
      if (rules.hashed_first(entry.dot) != first) continue;
      hash = mix(hash, clocks::number(entry.dot.replica));
      hash = mix(hash, entry.dot.number);
      hash = mix(hash, hash_bytes(entry.value));
    }
  }
  return hash;
}

uint64_t hash_of(const text::Text& text) { return hash_bytes(text.state().SerializeAsString()); }

}  // namespace

Summary summary_of(const Store& store) {
  Summary summary;
  for (const auto& place : store.paths()) {
    uint64_t& hash =
        summary.try_emplace(summary.end(), std::string(outermost(place.first)))->second;
    hash = with_path(hash, place, store.rules());
  }
  for (const auto& [path, text] : store.texts()) summary[path] = hash_of(text);
  return summary;
}

std::optional<uint64_t> hash_of(const Store& store, std::string_view key) {
  const auto text = store.texts().find(key);
  if (text != store.texts().end()) return hash_of(text->second);
  std::optional<uint64_t> hash;
  for (auto place = store.paths().lower_bound(key);
       place != store.paths().end() && place->first.starts_with(key); ++place) {
    if (outermost(place->first) == key) hash = with_path(hash.value_or(0), *place, store.rules());
  }
  return hash;
}

void for_each_hash(const Store& store,
                   const std::function<void(std::string_view, uint64_t)>& visit) {
  const Store::Paths& paths = store.paths();
  for (auto place = paths.begin(); place != paths.end();) {
    const std::string_view key = outermost(place->first);
    uint64_t hash = 0;
    do {
      hash = with_path(hash, *place, store.rules());
    } while (++place != paths.end() && outermost(place->first) == key);
    visit(key, hash);
  }
  for (const auto& [path, text] : store.texts()) visit(path, hash_of(text));
}

std::vector<std::string> differing(const Summary& mine, const Summary& theirs) {
  std::vector<std::string> keys;
  for (const auto& [key, hash] : theirs) {
    const auto here = mine.find(key);
    if (here == mine.end() || here->second != hash) keys.push_back(key);
  }
  for (const auto& [key, hash] : mine) {
    if (!theirs.contains(key)) keys.push_back(key);
  }
  return keys;
}

std::optional<Store> completed(const Store& part, const std::vector<std::string>& told,
                               const Summary& theirs, const Store& mine) {
  const auto is_told = [&](std::string_view path) {
    return std::find(told.begin(), told.end(), outermost(path)) != told.end();
  };
  for (const std::string& key : differing(summary_of(mine), theirs)) {
    if (!is_told(key)) return std::nullopt;
  }
  Store::Paths paths = part.paths();
  for (const auto& [path, entries] : mine.paths()) {
    if (!is_told(path)) paths.emplace(path, entries);
  }
  Store::Texts texts = part.texts();
  for (const auto& [path, text] : mine.texts()) {
    if (!is_told(path)) texts.emplace(path, text);
  }
  return Store::restored(std::move(paths), std::move(texts), part.seen(), mine.rules());
}

}  // namespace seedbed::crdt
