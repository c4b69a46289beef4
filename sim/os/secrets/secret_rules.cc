#include "sim/os/secrets/secret_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include "sim/core/hash.h"
#include "sim/core/strings.h"

namespace seedbed {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kSmallLetters = "abcdefghijklmnopqrstuvwxyz";
constexpr std::string_view kCapitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr size_t kHexLetters = 6;

// A name is a secret's if its last word ends in one of these, or is one of the short words.
constexpr std::string_view kSecretEndings =
    "PASSWORD PASSWD PASSPHRASE SECRET SECRETS TOKEN TOKENS APIKEY ACCESSKEY SECRETKEY PRIVATEKEY "
    "CREDENTIAL CREDENTIALS";
constexpr std::string_view kShortSecretWords = "PASS PW PWD KEY KEYS SALT PEPPER AUTH PAT COOKIE";
// These may follow that word.
constexpr std::string_view kWordsOfForm =
    "BASE BASE64 B64 HEX JSON PEM VALUE HASH ID OLD NEW PREVIOUS DEV TEST STAGING PROD PRODUCTION";
// With one of these at its end, a name is about a secret, and its value is none.
constexpr std::string_view kWordsAboutSecrets =
    "FILE PATH DIR URL URI NAME HOST PORT METHOD TYPE MODE TTL TIMEOUT EXPIRY EXPIRATION LENGTH "
    "SIZE ENABLED REQUIRED PREFIX HEADER ALGORITHM ENCRYPTION ENCODER HASHER POLICY USER USERNAME "
    "SECONDS MINUTES HOURS DAYS MS ROUNDS BACKEND PROVIDER";

bool is_word_of(std::string_view list, std::string_view word) {
  return std::ranges::count(split(list, ' '), word) > 0;
}

bool has_only(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

bool has_any(std::string_view text, std::string_view characters) {
  return text.find_first_of(characters) != std::string_view::npos;
}

bool is_name_of_secret(std::string_view name) {
  std::vector<std::string> words = split_words(ascii_upper(name), "_-.");
  if (name == "PWD" || name == "SEEDBED_SECRETS" || words.empty() ||
      is_word_of(kWordsAboutSecrets, words.back()))
    return false;
  for (const char* const anywhere : {"PASSWORD", "PASSWD", "SECRET"}) {
    if (std::ranges::count(words, anywhere) > 0) return true;
  }
  while (words.size() > 1 &&
         (has_only(words.back(), kDigits) || is_word_of(kWordsOfForm, words.back())))
    words.pop_back();
  const std::string last = words.back().substr(0, words.back().find_last_not_of(kDigits) + 1);
  const auto ends_it = [&](const std::string& ending) { return last.ends_with(ending); };
  return is_word_of(kShortSecretWords, last) ||
         std::ranges::any_of(split(kSecretEndings, ' '), ends_it);
}

bool is_added_by_user(std::string_view name) {
  const char* const added = std::getenv("SEEDBED_SECRETS");
  return added != nullptr && std::ranges::count(split_words(added, ", "), name) > 0;
}

// A switch, a small number or a path.
bool is_setting(std::string_view value) {
  return value.starts_with("./") || value.starts_with("../") ||
         (value.starts_with('/') && (has_any(value, ".") || !has_any(value, kCapitals))) ||
         is_switch_or_small_number(value);
}

// A long word in which capitals, small letters and digits alternate often, as in random base64.
bool looks_random(std::string_view value) {
  constexpr size_t kLeastBytes = 24;
  if (value.size() < kLeastBytes || value.starts_with('/')) return false;
  size_t changes = 0;
  int previous = 0;
  for (const char c : value) {
    const int kind = has_any({&c, 1}, kDigits)         ? 1
                     : has_any({&c, 1}, kSmallLetters) ? 2
                     : has_any({&c, 1}, kCapitals)     ? 3
                                                       : 0;
    if (kind == 0 && !has_any({&c, 1}, "_-+/=.")) return false;
    if (kind != 0 && std::exchange(previous, kind) != kind) ++changes;
  }
  return has_any(value, kDigits) && has_any(value, kSmallLetters) && has_any(value, kCapitals) &&
         5 * changes >= 2 * value.size();
}

bool has_private_key(std::string_view text) {
  for (size_t at = 0; (at = text.find("-----BEGIN ", at)) != std::string_view::npos; ++at) {
    const std::string_view line = text.substr(at, text.find('\n', at) - at);
    const size_t end = line.find("PRIVATE KEY-----");
    if (end == std::string_view::npos) continue;
    // A program that reads keys has only the mark, and no key behind it.
    const std::vector<std::string> words = split_words(text.substr(at + end, 400), "\\\r\n ");
    if (std::ranges::any_of(words, [](const std::string& word) {
          return word.size() >= 60 && !has_any(word, "\"'(.,_");
        }))
      return true;
  }
  return false;
}

// The passwords of the URLs in `value`. A long user without a password is a token.
void add_passwords_of_urls(std::string_view value, std::vector<std::string>& parts) {
  constexpr size_t kLeastTokenBytes = 20;
  for (size_t at = 0; (at = value.find("://", at)) != std::string_view::npos;) {
    at += 3;
    const std::string_view authority = value.substr(at, value.find_first_of("/ ,", at) - at);
    const size_t end = authority.rfind('@');
    if (end == std::string_view::npos) continue;
    const size_t colon = authority.find(':');
    if (colon < end || end >= kLeastTokenBytes) {
      const size_t begin = colon < end ? colon + 1 : 0;
      if (begin < end) parts.emplace_back(authority.substr(begin, end - begin));
    }
  }
}

// The values of "password=...", as in a query, in the options of a program, or in a connection
// string of libpq or .NET.
void add_secret_assignments(std::string_view value, std::vector<std::string>& parts) {
  for (const std::string& word : split_words(value, " ;&?,")) {
    const size_t equals = word.find('=');
    if (equals == std::string::npos || equals + 1 == word.size()) continue;
    const std::string name = ascii_lower(word.substr(0, equals));
    const std::string text = word.substr(equals + 1);
    if (is_name_of_secret(name) && !is_setting(text)) parts.push_back(text);
  }
}

// The last word of a header such as "Authorization: Bearer ..." or "X-Api-Key: ...".
void add_secret_of_header(std::string_view value, std::vector<std::string>& parts) {
  const std::vector<std::string> words = split_words(value, " ");
  if (words.size() < 2 || words.size() > 3 || !words.front().ends_with(':')) return;
  const std::string name = ascii_upper(words.front().substr(0, words.front().size() - 1));
  const bool has_credentials =
      name.ends_with("AUTHORIZATION") || (words.size() == 2 && is_name_of_secret(name));
  if (has_credentials && !is_setting(words.back())) parts.push_back(words.back());
}

}  // namespace

std::vector<std::string> secret_parts(std::string_view name, std::string_view value) {
  if (value.empty()) return {};
  const bool is_url = value.find("://") != std::string_view::npos && !value.starts_with('{');
  if (is_added_by_user(name) || has_private_key(value) || looks_random(value) ||
      (is_name_of_secret(name) && !is_setting(value) && !is_url))
    return {std::string(value)};
  std::vector<std::string> parts;
  add_passwords_of_urls(value, parts);
  add_secret_assignments(value, parts);
  if (parts.empty()) add_secret_of_header(value, parts);
  return parts;
}

bool may_name_no_secret(std::string_view name) {
  const std::vector<std::string> words = split_words(ascii_upper(name), "_-.");
  const auto tells_of_secret = [](const std::string& word) {
    return is_word_of("API SECRET PRIVATE ACCESS ENCRYPTION SIGNING MASTER", word);
  };
  return !words.empty() && is_word_of("KEY KEYS AUTH SALT COOKIE PAT", words.back()) &&
         std::ranges::none_of(words, tells_of_secret);
}

bool is_identifier(std::string_view name, std::string_view value) {
  constexpr size_t kLeastLetters = 3;
  if (is_added_by_user(name) ||
      !(is_name_of_secret(name) ? may_name_no_secret(name) : looks_random(value)))
    return false;
  size_t in_words = 0;
  for (size_t at = 0; (at = value.find_first_of(kSmallLetters, at)) != std::string_view::npos;) {
    const std::string_view run = value.substr(at, value.find_first_not_of(kSmallLetters, at) - at);
    const bool is_word =
        run.size() >= kLeastLetters && has_any(run, "aeiouy") && !has_only(run, "abcdef");
    if (is_word) in_words += run.size();
    at += run.size();
  }
  return 5 * in_words >= 2 * value.size() && !has_private_key(value);
}

bool is_switch_or_small_number(std::string_view value) {
  constexpr size_t kMaxDigits = 5;
  return (value.size() <= kMaxDigits && has_only(value, "0123456789.-")) ||
         is_word_of("TRUE FALSE YES NO ON OFF NONE NULL", ascii_upper(value));
}

std::vector<std::pair<std::string, std::string>> secrets_in_settings(std::string_view text) {
  constexpr std::string_view kAround = " \t\r\"',";
  std::vector<std::pair<std::string, std::string>> secrets;
  for (const std::string& line : split_words(text, "\n")) {
    const size_t sign = std::min(line.find('='), line.find(": "));
    if (sign == std::string::npos) continue;
    const std::vector<std::string> words = split_words(line.substr(0, sign), " \t\"':/{");
    const std::string value = line.substr(sign + 1, line.find(" #", sign) - sign - 1);
    if (words.empty()) continue;
    for (std::string& secret : secret_parts(words.back(), without_blanks(value, kAround))) {
      const bool is_placeholder = secret.starts_with('$') || secret.starts_with('{');
      if ((is_distinctive(secret) || !may_name_no_secret(words.back())) && !is_placeholder)
        secrets.emplace_back(words.back(), std::move(secret));
    }
  }
  return secrets;
}

bool is_distinctive(std::string_view secret) {
  constexpr size_t kLeastBytes = 6;
  constexpr size_t kLeastPlainBytes = 12;
  const bool is_plain = has_only(secret, kSmallLetters) || has_only(secret, kDigits);
  return secret.size() >= (is_plain ? kLeastPlainBytes : kLeastBytes);
}

std::string made_up_like(std::string_view secret, std::string_view name) {
  // A hexadecimal number stays one, and no other text becomes one.
  const bool is_hex = has_only(secret, "0123456789abcdefABCDEF");
  const auto letters = [&](std::string_view all) {
    return is_hex ? all.substr(0, kHexLetters) : all.substr(kHexLetters);
  };
  std::string text(secret);
  for (size_t i = 0; i < text.size(); ++i) {
    const std::string_view own = secret.substr(i, 1);
    const std::string_view choices = has_any(own, kDigits)     ? kDigits.substr(1)
                                     : has_any(own, kCapitals) ? letters(kCapitals)
                                     : has_any(own, kSmallLetters) || own[0] < 0
                                         ? letters(kSmallLetters)
                                         : own;
    const bool is_escape = i > 0 && secret[i - 1] == '\\' && own == "n";
    if (!is_escape) text[i] = choices[mix(hash_bytes(name), i) % choices.size()];
  }
  // The last character of padded base64 has bits that must be zero.
  const size_t last = text.find_last_not_of('=');
  if (text.size() % 4 == 0 && last < text.size() - 1 && last + 3 >= text.size()) text[last] = 'Q';
  return text;
}

bool is_env_file(std::string_view name) {
  return name.ends_with(".env") || name.starts_with(".env.") || name == ".envrc";
}

bool is_secret_file(std::string_view path, std::string_view head) {
  const std::string name = ascii_lower(path.substr(path.rfind('/') + 1));
  if (head.starts_with("\177ELF")) return false;
  for (const char* const ending : {".key", ".p12", ".pfx", ".jks", ".keystore"}) {
    if (name.ends_with(ending)) return true;
  }
  return is_env_file(name) || name == ".git-credentials" || name == ".netrc" || name == ".pgpass" ||
         has_private_key(head);
}

std::string percent_encoded(std::string_view text, std::string_view kept) {
  std::string encoded;
  for (const char c : text) {
    const bool is_kept = std::isalnum(static_cast<unsigned char>(c)) != 0 || has_any({&c, 1}, kept);
    encoded += is_kept ? std::string(1, c) : fmt::format("%{:02X}", static_cast<uint8_t>(c));
  }
  return encoded;
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (size_t i = 0; i < text.size(); ++i) {
    uint8_t byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    decoded += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return decoded;
}

}  // namespace seedbed
