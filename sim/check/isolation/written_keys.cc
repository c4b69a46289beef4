#include "sim/check/isolation/written_keys.h"

#include <map>
#include <optional>

namespace seedbed {
namespace {

// Collects each committed transaction's final write to the register, and its readers.
std::optional<WrittenKey> register_key(const Versions& versions, uint32_t number) {
  const Versions::Key& key = versions.keys()[number];
  WrittenKey written{.key = number};
  std::map<uint32_t, uint32_t> by_write;
  for (uint32_t i = key.writes.first; i < key.writes.first + key.writes.count; ++i) {
    const Versions::Write& write = versions.writes()[i];
    if (!write.last || !versions.happened(write.writer)) continue;
    by_write[i] = static_cast<uint32_t>(written.versions.size());
    written.versions.push_back({write.writer, {}});
  }
  if (written.versions.size() < 2) return std::nullopt;
  for (const Versions::Read& read : versions.reads(key)) {
    const auto found = by_write.find(read.found);
    if (found != by_write.end()) written.versions[found->second].readers.push_back(read.reader);
  }
  const auto open = versions.open_reads();
  auto read = std::lower_bound(
      open.begin(), open.end(), number,
      [](const Versions::OpenRead& a, uint32_t key_number) { return a.key < key_number; });
  for (; read != open.end() && read->key == number; ++read) {
    std::vector<uint32_t> sources;
    for (const uint32_t write : versions.sources(*read)) sources.push_back(by_write[write]);
    // A repeated read in one transaction observes the same version.
    const bool again = !written.open.empty() && written.open.back().reader == read->reader &&
                       written.open.back().sources == sources;
    const VersionSet none(written.versions.size());
    if (!again) written.open.push_back({read->reader, std::move(sources), none, none});
  }
  return written;
}

std::optional<WrittenKey> list_key(const Versions& versions, uint32_t number) {
  const Versions::Key& key = versions.keys()[number];
  WrittenKey written{.key = number};
  for (const uint32_t write : versions.order(key).subspan(key.ordered)) {
    const Versions::Write& found = versions.writes()[write];
    if (found.last && !found.unclear && versions.happened(found.writer)) {
      written.versions.push_back({found.writer, {}});
    }
  }
  if (written.versions.size() < 2) return std::nullopt;
  return written;
}

}  // namespace

bool WrittenKey::narrow() {
  bool news = false;
  for (OpenRead& read : open) {
    const size_t before = read.sources.size();
    std::erase_if(read.sources, [&](uint32_t source) {
      return read.later.has(source) || later[source].meets(read.earlier);
    });
    news = news || read.sources.size() < before;
    if (read.sources.size() != 1) continue;
    const uint32_t source = read.sources.front();
    versions[source].readers.push_back(read.reader);
    closed.push_back({read.reader, source});
  }
  std::erase_if(open, [](const OpenRead& read) { return read.sources.size() == 1; });
  return news;
}

bool WrittenKey::is_impossible() const {
  return std::any_of(open.begin(), open.end(),
                     [](const OpenRead& read) { return read.sources.empty(); });
}

std::vector<WrittenKey> written_keys(const Versions& versions, Strength strength) {
  std::vector<WrittenKey> keys;
  const auto add = [&](std::optional<WrittenKey> key) {
    if (!key) return;
    key->later.assign(key->versions.size(), VersionSet(key->versions.size()));
    keys.push_back(*std::move(key));
  };
  for (const bool lists : {false, true}) {
    if (lists && strength != Strength::kSnapshot) continue;
    for (uint32_t number = 0; number < versions.keys().size(); ++number) {
      if (versions.keys()[number].list != lists) continue;
      add(lists ? list_key(versions, number) : register_key(versions, number));
    }
  }
  uint32_t number = 0;
  for (WrittenKey& key : keys) {
    key.first = number;
    number += static_cast<uint32_t>(key.versions.size());
    for (WrittenKey::OpenRead& read : key.open) read.number = number++;
  }
  return keys;
}

}  // namespace seedbed
