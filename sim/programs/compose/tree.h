// Tree: a value of YAML or JSON that knows its file and line.
//
//   const Tree& image = document["services"]["db"]["image"];   // null if any of them is absent
//   if (!image.is_null()) use(image.text());                   // throws if it is a list
//
// Every error is a ConfigError that begins with a file and a line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/strings.h"

namespace seedbed::compose_file {

struct Place {
  // "compose.yaml:12"
  std::string text() const;
  // Throws ConfigError.
  [[noreturn]] void refuse(std::string_view what) const;

  std::shared_ptr<const std::string> file;
  size_t line = 1;
};

// Sentences that begin with their place.
struct Warning {
  std::string line;             // with its place
  std::string difference = {};  // from a container, if that is what the line is about
};
using Warnings = std::vector<Warning>;

class Tree {
 public:
  enum class Kind { kNull, kScalar, kList, kMapping };
  // What a merge does with the earlier value: `!reset` removes it, and `!override` replaces it.
  enum class Tag { kNone, kReset, kOverride };

  Tree() = default;
  Tree(Kind kind, Place where) : place(std::move(where)), kind_(kind) {}
  Tree(std::string text, Place where)
      : place(std::move(where)), kind_(Kind::kScalar), text_(std::move(text)) {}

  bool is_null() const { return kind_ == Kind::kNull; }
  bool is_scalar() const { return kind_ == Kind::kScalar; }
  bool is_list() const { return kind_ == Kind::kList; }
  bool is_mapping() const { return kind_ == Kind::kMapping; }

  // These throw if the value has another type. Null counts as empty, and as `otherwise`.
  const std::string& text() const;
  bool boolean(bool otherwise) const;
  // A bool of a scenario, which may also be 0 or 1.
  bool flag() const { return text() == "1" || (text() != "0" && boolean(false)); }
  int count(int otherwise) const;
  const std::vector<Tree>& entries() const;
  // The items of a list. Any other value is a list of itself.
  std::vector<Tree> as_list() const;
  std::vector<std::string> texts() const;

  // The entry of a mapping. Returns nullptr, or a null value, if there is none.
  const Tree* find(std::string_view name) const;
  Tree* find(std::string_view name);
  const Tree& operator[](std::string_view name) const;

  // The items of a list, or the entries of a mapping. Do not change their number or their keys.
  const std::vector<Tree>& children() const { return children_; }
  std::vector<Tree>& children() { return children_; }

  void set_text(std::string text) { text_ = std::move(text); }
  // Makes a null value a list, and appends `item`.
  Tree& append(Tree item);
  // Makes a null value a mapping, and adds or replaces an entry.
  Tree& set(const std::string& name, Tree value);
  Tree& set(const std::string& name, std::string text) {
    return set(name, Tree(std::move(text), place));
  }
  // The entry, which is added with a null value if there is none.
  Tree& entry(const std::string& name);
  void erase_if(const std::function<bool(const Tree&)>& is_unwanted);

  // Throws ConfigError, with the place and the key.
  [[noreturn]] void refuse(std::string_view what) const;
  // Throws unless each key of this mapping is one of the words of `known`, or begins with "x-".
  void require_keys(std::string_view known) const;

  std::string key;  // in its mapping
  Place place;      // of the key, if it has one
  Tag tag = Tag::kNone;
  bool is_plain = false;    // a scalar without quotes, which may be a number
  bool has_anchor = false;  // it is there for aliases to repeat

 private:
  Kind kind_ = Kind::kNull;
  std::string text_;
  std::vector<Tree> children_;
  std::map<std::string, size_t, std::less<>> positions_;  // in children_, by key
};

// True if `key` is "x-seedbed", apart from case, punctuation, the prefix and two wrong letters.
bool resembles_own_key(std::string_view key);

// Limits what the files of one project may grow to through aliases, variables and `extends`.
class Budget {
 public:
  static constexpr size_t kMaxValues = 200'000;
  static constexpr size_t kMaxBytes = size_t{16} << 20;
  static constexpr size_t kMaxDepth = 64;

  // Both throw if a limit is exceeded. `depth` is that of the place to which `tree` is copied.
  void spend_bytes(size_t bytes, const Place& place);
  void spend(const Tree& tree, const Place& place, size_t depth = 0);

 private:
  size_t values_ = 0;
  size_t bytes_ = 0;
};

}  // namespace seedbed::compose_file
