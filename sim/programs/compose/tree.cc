#include "sim/programs/compose/tree.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/core/check.h"
#include "sim/run/suggest.h"

namespace seedbed::compose_file {

std::string Place::text() const { return fmt::format("{}:{}", file ? *file : "Compose", line); }

void Place::refuse(std::string_view what) const {
  throw ConfigError(fmt::format("{}: {}", text(), what));
}

void Tree::refuse(std::string_view what) const {
  place.refuse(key.empty() ? std::string(what) : fmt::format("{}: {}", key, what));
}

const std::string& Tree::text() const {
  if (is_list() || is_mapping())
    refuse(fmt::format("expected a single value, and found a {}", is_list() ? "list" : "mapping"));
  return text_;
}

bool Tree::boolean(bool otherwise) const {
  if (is_null()) return otherwise;
  const std::string word = ascii_lower(text());
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word == "false" || word == "no" || word == "n" || word == "off") return false;
  refuse(fmt::format("expected true or false, and found '{}'", text_));
}

int Tree::count(int otherwise) const {
  if (is_null()) return otherwise;
  int value = 0;
  const char* const last = text().data() + text_.size();
  const auto [end, error] = std::from_chars(text_.data(), last, value);
  if (error != std::errc() || end != last || value < 0)
    refuse(fmt::format("expected a number from 0 on, and found '{}'", text_));
  return value;
}

const std::vector<Tree>& Tree::entries() const {
  if (is_scalar() || is_list()) refuse("expected a mapping, with lines such as `name: value`");
  return children_;
}

std::vector<Tree> Tree::as_list() const {
  if (is_list() || is_null()) return children_;
  return {*this};
}

std::vector<std::string> Tree::texts() const {
  std::vector<std::string> all;
  for (const Tree& item : as_list()) all.push_back(item.text());
  return all;
}

const Tree* Tree::find(std::string_view name) const {
  const std::vector<Tree>& all = entries();
  const auto found = positions_.find(name);
  return found == positions_.end() ? nullptr : &all[found->second];
}

Tree* Tree::find(std::string_view name) {
  const Tree* const found = std::as_const(*this).find(name);
  return found == nullptr ? nullptr : &children_[static_cast<size_t>(found - children_.data())];
}

const Tree& Tree::operator[](std::string_view name) const {
  static const Tree kAbsent;
  const Tree* const found = find(name);
  return found == nullptr ? kAbsent : *found;
}

Tree& Tree::append(Tree item) {
  CHECK(is_null() || is_list());
  kind_ = Kind::kList;
  item.key.clear();
  return children_.emplace_back(std::move(item));
}

Tree& Tree::set(const std::string& name, Tree value) {
  value.key = name;
  return entry(name) = std::move(value);
}

Tree& Tree::entry(const std::string& name) {
  if (Tree* const found = find(name)) return *found;
  kind_ = Kind::kMapping;
  positions_[name] = children_.size();
  Tree added(Kind::kNull, place);
  added.key = name;
  return children_.emplace_back(std::move(added));
}

void Tree::erase_if(const std::function<bool(const Tree&)>& is_unwanted) {
  if (std::erase_if(children_, is_unwanted) == 0 || !is_mapping()) return;
  positions_.clear();
  for (size_t i = 0; i < children_.size(); ++i) positions_[children_[i].key] = i;
}

void Tree::require_keys(std::string_view known) const {
  const std::vector<std::string> names = split(known, ' ');
  for (const Tree& child : entries()) {
    if (child.key.starts_with("x-") || std::ranges::count(names, child.key) > 0) continue;
    if (resembles_own_key(child.key))
      child.place.refuse(fmt::format("unknown key '{}'; did you mean 'x-seedbed'?", child.key));
    child.place.refuse(unknown_name("key", child.key, names, "docs/reference/compose.md"));
  }
}

bool resembles_own_key(std::string_view key) {
  std::string name = ascii_lower(key);
  std::erase_if(name, [](char c) { return c == '-' || c == '_' || c == '.' || c == ' '; });
  if (name.starts_with('x')) name.erase(0, 1);
  // nearest() allows more mistakes in longer names.
  constexpr size_t kMaxLetters = 8;
  return name.size() <= kMaxLetters && !nearest(name, {"seedbed"}).empty();
}

void Budget::spend_bytes(size_t bytes, const Place& place) {
  bytes_ += bytes;
  if (bytes_ > kMaxBytes)
    place.refuse("with its aliases and variables, the project has more than 16 MiB of text");
}

void Budget::spend(const Tree& tree, const Place& place, size_t depth) {
  if (depth > kMaxDepth)
    place.refuse(fmt::format("values are nested more than {} deep", kMaxDepth));
  if (++values_ > kMaxValues)
    place.refuse(fmt::format("with its aliases, the project has more than {} values", kMaxValues));
  spend_bytes(tree.key.size() + (tree.is_scalar() ? tree.text().size() : 0), place);
  for (const Tree& child : tree.children()) spend(child, place, depth + 1);
}

}  // namespace seedbed::compose_file
