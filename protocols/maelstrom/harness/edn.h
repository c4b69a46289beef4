// Edn: a value in the notation of Jepsen's results and histories.
//
//   Edn::map().with("valid?", Edn::boolean(true)).with("lost", Edn::of(Json{1, 2})).line()
//   // {:valid? true, :lost [1 2]}
#pragma once

#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/maelstrom/body.h"

namespace seedbed::maelstrom::harness {

class Edn {
 public:
  Edn() = default;  // nil
  static Edn keyword(std::string_view name) { return atom(":" + std::string(name)); }
  static Edn boolean(bool value) { return atom(value ? "true" : "false"); }
  static Edn number(std::integral auto value) { return atom(std::to_string(value)); }
  // With the precision of a float, as Maelstrom prints its ratios.
  static Edn ratio(double value);
  static Edn string(std::string_view text) { return of(Json(text)); }
  // Arrays become vectors, and objects become maps with strings as keys.
  static Edn of(const Json& value);
  static Edn list() { return {"(", ")"}; }
  static Edn vector() { return {"[", "]"}; }
  static Edn set() { return {"#{", "}"}; }
  static Edn map() { return {"{", "}"}; }

  // Appends an item to a list, vector or set.
  Edn& add(Edn item);
  // Append an entry to a map. `name` becomes a keyword.
  Edn& with(std::string_view name, Edn value) { return with_key(keyword(name), std::move(value)); }
  Edn& with_key(Edn key, Edn value) { return add(std::move(key)).add(std::move(value)); }

  std::string line() const;
  // Puts each entry of a long map on its own line. The text begins in `column`.
  std::string indented(size_t column = 0) const;

 private:
  Edn(std::string open, std::string close) : open_(std::move(open)), close_(std::move(close)) {}
  static Edn atom(std::string text) { return {std::move(text), ""}; }
  bool is_map() const { return open_ == "{"; }
  std::string indented_map(size_t column) const;

  std::string open_ = "nil";  // the opening bracket, or all of an atom
  std::string close_;         // empty for an atom
  std::vector<Edn> items_;    // of a map: key, value, key, value ...
};

}  // namespace seedbed::maelstrom::harness
