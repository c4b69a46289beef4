#include "protocols/crdt/core/registers.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace seedbed::crdt {
namespace {

int64_t stamp_of(const Entry& entry) {
  int64_t stamp = 0;
  std::from_chars(entry.value.data(), entry.value.data() + entry.value.size(), stamp);
  return stamp;
}

bool was_read(const Entry& entry, const std::optional<VersionVector>& read) {
  return !read || read->contains(entry.dot);
}

}  // namespace

std::vector<std::string> MultiValueRegister::values() const {
  std::vector<std::string> values;
  for (const Entry& entry : entries_) values.push_back(entry.value);
  std::sort(values.begin(), values.end());
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return values;
}

Change MultiValueRegister::write(std::string value,
                                 const std::optional<VersionVector>& read) const {
  Part part{.taken = {}, .put = std::move(value)};
  for (const Entry& entry : entries_) {
    if (was_read(entry, read)) part.taken.push_back(entry.dot);
  }
  if (!rules_.replaces_all_siblings() && !part.taken.empty()) part.taken.resize(1);
  Change change;
  change.emplace(path_, std::move(part));
  return change;
}

std::optional<std::string> LastWriterRegister::value() const {
  const auto last =
      std::max_element(entries_.begin(), entries_.end(), [&](const Entry& a, const Entry& b) {
        return stamp_of(a) == stamp_of(b) ? rules_.loses_tie(a.dot, b.dot)
                                          : stamp_of(a) < stamp_of(b);
      });
  if (last == entries_.end()) return std::nullopt;
  return last->value.substr(last->value.find(' ') + 1);
}

Change LastWriterRegister::write(std::string_view value, int64_t now,
                                 const std::optional<VersionVector>& read) const {
  Part part;
  for (const Entry& entry : entries_) {
    if (rules_.stamps_after_what_it_read()) now = std::max(now, stamp_of(entry) + 1);
    if (was_read(entry, read) && stamp_of(entry) < now) part.taken.push_back(entry.dot);
  }
  part.put = fmt::format("{} {}", now, value);
  Change change;
  change.emplace(path_, std::move(part));
  return change;
}

}  // namespace seedbed::crdt
