// The lexical format of certificates: lines of space-separated tokens. Private to the readers and
// writers of certificates.
#pragma once

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace seedbed {

// Percent-encodes (%2b) everything except letters, digits and "._=/:-". The empty string is written
// as "-", and an omitted one as "*".
std::string escaped(std::string_view text);

// Reads line by line, word by word; each failure is a ConfigError that names the line.
class CertificateWords {
 public:
  CertificateWords(std::string_view text, std::string_view place) : text_(text), place_(place) {}

  [[noreturn]] void fail(const std::string& what) const;

  // Lines that begin with # are comments.
  std::string_view next_line();
  // The unread part of the current line.
  std::string_view rest() const { return words_; }
  std::string_view word();
  std::string unescaped(std::string_view word) const;
  uint64_t number(int base = 10) { return integer<uint64_t>(base); }
  template <typename Integer>
  Integer integer(int base = 10) {
    const std::string_view digits = word();
    Integer value = 0;
    const auto [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), value, base);
    const bool whole = error == std::errc() && end == digits.data() + digits.size();
    if (!whole) fail("expected a number");
    return value;
  }
  // done() fails unless the line is fully read; end() fails unless the whole text is.
  void done() const;
  void end() const;

  // Reads the next line, which must begin with `name`.
  void expect(std::string_view name);
  // Like expect(), and returns the single string that must follow `name`.
  std::string text_after(std::string_view name);

 private:
  unsigned char hex_pair(std::string_view digits) const;

  std::string_view text_;
  std::string_view place_;
  std::string_view words_;
  uint64_t line_ = 0;
};

}  // namespace seedbed
