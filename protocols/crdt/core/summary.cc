#include "protocols/crdt/core/summary.h"

#include <algorithm>
#include <utility>

#include "protocols/crdt/core/objects.h"
#include "sim/core/hash.h"

namespace seedbed::crdt {

Summary summary_of(const Store& store) {
  Summary summary;
  for (const auto& [path, entries] : store.paths()) {
    uint64_t& hash = summary.try_emplace(summary.end(), std::string(outermost(path)))->second;
    hash = mix(hash, hash_bytes(path));
    for (const bool first : {true, false}) {
      for (const Entry& entry : entries) {
        if (store.rules().hashed_first(entry.dot) != first) continue;
        hash = mix(hash, clocks::number(entry.dot.replica));
        hash = mix(hash, entry.dot.number);
        hash = mix(hash, hash_bytes(entry.value));
      }
    }
  }
  for (const auto& [path, text] : store.texts()) {
    summary[path] = hash_bytes(text.state().SerializeAsString());
  }
  return summary;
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
