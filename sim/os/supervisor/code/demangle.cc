#include "sim/os/supervisor/code/demangle.h"

#include <cxxabi.h>

#include <charconv>
#include <cstdlib>
#include <memory>
#include <optional>
#include <utility>

#include "sim/os/supervisor/code/byte_reader.h"

namespace seedbed::guest::code {
namespace {

// Removes a decimal number from the front of `text`; 0 if there is none.
size_t take_length(std::string_view& text) {
  size_t length = 0;
  const char* end = text.data() + (text.starts_with('0') ? 1 : text.size());
  text.remove_prefix(std::from_chars(text.data(), end, length).ptr - text.data());
  return length;
}

std::string unescape_rust(std::string_view part) {
  constexpr std::pair<std::string_view, std::string_view> kEscapes[] = {
      {"..", "::"},   {"$LT$", "<"},  {"$GT$", ">"},  {"$LP$", "("},
      {"$RP$", ")"},  {"$RF$", "&"},  {"$BP$", "*"},  {"$C$", ","},
      {"$u20$", " "}, {"$u2b$", "+"}, {"$u3b$", ";"}, {"$u3d$", "="},
      {"$u5b$", "["}, {"$u5d$", "]"}, {"$u7b$", "{"}, {"$u7d$", "}"}};
  std::string text(part.substr(part.starts_with("_$") ? 1 : 0));
  for (const auto& [escape, plain] : kEscapes) {
    for (size_t at = 0; (at = text.find(escape, at)) != std::string::npos;)
      text.replace(at, escape.size(), plain);
  }
  return text;
}

// Rust's legacy scheme is a nested name of C++ whose last part is a hash.
std::optional<std::string> demangle_legacy_rust(std::string_view symbol) {
  if (!symbol.starts_with("_ZN")) return std::nullopt;
  std::string_view rest = symbol.substr(3);
  std::string name;
  while (const size_t length = take_length(rest)) {
    const std::string_view part = rest.substr(0, length);
    rest.remove_prefix(part.size());
    if (length == 17 && part.starts_with('h') && (rest == "E" || rest.starts_with("E.")))
      return name;
    if (!name.empty()) name += "::";
    name += unescape_rust(part);
  }
  return std::nullopt;
}

// Rust's scheme v0 (RFC 2603), without Punycode and structured constants.
class RustSymbol {
 public:
  // `text` follows "_R".
  explicit RustSymbol(std::string_view text) : text_(text), rest_(text) {}

  std::optional<std::string> name() {
    std::string name = item();
    return has_failed_ ? std::nullopt : std::optional(std::move(name));
  }

 private:
  char next() {
    has_failed_ |= rest_.empty();
    const char letter = value_at<char>(rest_);
    rest_ = bytes_from(rest_, 1);
    return letter;
  }
  bool skip(char letter) { return rest_.starts_with(letter) && next() == letter; }
  bool list_continues() { return !has_failed_ && !skip('E'); }

  uint64_t base62() {
    constexpr std::string_view kDigits =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    if (skip('_')) return 0;
    uint64_t value = 0;
    while (!has_failed_ && !skip('_')) value = value * 62 + kDigits.find(next());
    return value + 1;
  }
  void skip_number(char tag) {
    if (skip(tag)) base62();
  }

  std::string identifier() {
    skip_number('s');
    skip('u');
    const size_t length = take_length(rest_);
    skip('_');
    has_failed_ |= length > rest_.size();
    return std::string(std::exchange(rest_, bytes_from(rest_, length)).substr(0, length));
  }

  void skip_constant() {
    if (next() != 'p') base62();
  }

  std::string list() {
    std::string text;
    while (list_continues()) {
      if (!text.empty()) text += ", ";
      text += item();
    }
    return text;
  }

  // A path, a type or an argument of a generic: their tags differ.
  std::string item() {
    constexpr int kMaxItems = 2000;  // back references may form a cycle
    has_failed_ |= ++items_ > kMaxItems;
    if (has_failed_) return "";
    switch (const char tag = next()) {
      case 'C': return identifier();
      case 'N': {
        const bool is_closure = next() == 'C';
        const std::string parent = item();
        const std::string name = identifier();
        return parent + (is_closure ? "::{{closure}}" : name.empty() ? "" : "::" + name);
      }
      case 'M':
      case 'X':
        skip_number('s');
        item();  // the module of the `impl`
        if (tag == 'M') return item();
        [[fallthrough]];
      case 'Y': {
        const std::string self = item();
        return "<" + self + " as " + item() + ">";
      }
      case 'I': {
        std::string generic = item();
        list();
        return generic;
      }
      case 'B': {
        const uint64_t position = base62();
        const std::string_view after = std::exchange(rest_, bytes_from(text_, position));
        std::string earlier = item();
        rest_ = after;
        return earlier;
      }
      case 'L': base62(); return "";
      case 'K': skip_constant(); return "";
      default: return type(tag);
    }
  }

  std::string type(char tag) {
    constexpr const char* kBasicTypes[] = {"i8",   "bool",  "char",  "f64", "str", "f32", "",
                                           "u8",   "isize", "usize", "",    "i32", "u32", "i128",
                                           "u128", "_",     "",      "",    "i16", "u16", "()",
                                           "...",  "",      "i64",   "u64", "!"};
    if (tag >= 'a' && tag <= 'z') return kBasicTypes[tag - 'a'];
    std::string text;
    switch (tag) {
      case 'R': skip_number('L'); return text + "&" + item();
      case 'Q': skip_number('L'); return text + "&mut " + item();
      case 'P': return text + "*const " + item();
      case 'O': return text + "*mut " + item();
      case 'T': return text + "(" + list() + ")";
      case 'S':
      case 'A':
        text = item();
        if (tag == 'A') skip_constant();
        return "[" + text + (tag == 'A' ? "; _]" : "]");
      case 'F':
        skip_number('G');
        skip('U');
        if (skip('K') && !skip('C')) identifier();
        text = list();
        return "fn(" + text + ") -> " + item();
      case 'D':
        skip_number('G');
        while (list_continues()) {
          text += text.empty() ? "dyn " : " + ";
          text += item();
          while (skip('p')) {  // an associated type
            identifier();
            item();
          }
        }
        skip_number('L');
        return text;
      default: has_failed_ = true; return text;
    }
  }

  const std::string_view text_;
  std::string_view rest_;
  int items_ = 0;
  bool has_failed_ = false;
};

}  // namespace

std::string demangle(std::string_view symbol) {
  std::string name(symbol);
  if (symbol.starts_with("_R")) return RustSymbol(symbol.substr(2)).name().value_or(name);
  if (!symbol.starts_with("_Z")) return name;
  if (const auto rust = demangle_legacy_rust(symbol)) return *rust;
  const std::unique_ptr<char, void (*)(void*)> plain(
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr), std::free);
  return plain == nullptr ? name : plain.get();
}

std::string source_name_of(std::string_view symbol) {
  // Rust's legacy scheme has dots within names.
  if (const auto rust = demangle_legacy_rust(symbol)) return *rust;
  return demangle(symbol.substr(0, symbol.find('.', 1)));
}

}  // namespace seedbed::guest::code
