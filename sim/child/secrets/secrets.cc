#include "sim/child/secrets/secrets.h"

#include <algorithm>
#include <bitset>
#include <cstdlib>
#include <deque>
#include <map>
#include <optional>

#include "sim/child/secrets/secret_rules.h"
#include "sim/core/strings.h"

namespace seedbed {
namespace {

constexpr std::string_view kReferenceStart = "@secret:";
constexpr size_t kKeyBytes = 6;  // no distinctive secret is shorter
// Reports cut and wrap long lines, so a piece of this length is masked too.
constexpr size_t kPieceBytes = 16;

// One way to write a secret.
struct SecretForm {
  std::string name;
  std::string text;
};

struct KnownSecrets {
  Variables values;
  std::deque<SecretForm> forms;
  // The places in the forms at which a piece can begin, by their first bytes.
  std::multimap<std::string_view, std::pair<const SecretForm*, size_t>> pieces;
  std::bitset<1 << 16> first_bytes;  // of those keys
  std::set<std::string, std::less<>> public_texts;
  std::set<std::string> files;
};

KnownSecrets& known_secrets() {
  static KnownSecrets secrets;
  return secrets;
}

size_t pair_at(std::string_view text) {
  return static_cast<size_t>(static_cast<uint8_t>(text[0])) << 8 | static_cast<uint8_t>(text[1]);
}

// The characters that depend on `secret` alone, if `offset` other bytes precede it.
std::string base64_within(std::string_view secret, size_t offset) {
  constexpr std::string_view kAlphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  for (size_t bit = (6 - offset * 8 % 6) % 6; bit + 6 <= secret.size() * 8; bit += 6) {
    size_t value = 0;
    for (size_t i = bit; i < bit + 6; ++i)
      value = value << 1 | (static_cast<uint8_t>(secret[i / 8]) >> (7 - i % 8) & 1U);
    text += kAlphabet[value];
  }
  return text;
}

std::string with_escapes(std::string_view text, const std::map<char, std::string_view>& escapes) {
  std::string escaped;
  for (const char& c : text)
    escaped += escapes.contains(c) ? escapes.at(c) : std::string_view(&c, 1);
  return escaped;
}

std::set<std::string> forms_of(const std::string& secret) {
  std::set<std::string> forms{
      secret,
      percent_encoded(secret),
      percent_decoded(secret),
      with_escapes(secret, {{'"', "\\\""}, {'\\', "\\\\"}, {'\n', "\\n"}}),
      with_escapes(secret, {{'"', "\\\""}, {'\\', "\\\\"}, {'\n', "\\n"}, {'\'', "\\'"}}),
      with_escapes(secret, {{'"', "&quot;"}, {'&', "&amp;"}, {'<', "&lt;"}, {'>', "&gt;"}})};
  for (size_t offset = 0; offset < 3; ++offset) {
    const std::string encoded = base64_within(secret, offset);
    forms.insert({encoded, with_escapes(encoded, {{'+', "-"}, {'/', "_"}})});
  }
  return forms;
}

// Calls `found(offset, length, name)` for each piece of a secret in `text` that is not public.
template <class Function>
void find_secrets(std::string_view text, const Function& found) {
  const KnownSecrets& known = known_secrets();
  for (size_t at = 0; !known.pieces.empty() && at + kKeyBytes <= text.size();) {
    const std::string_view rest = text.substr(at);
    size_t longest = 0;
    const SecretForm* source = nullptr;
    if (known.first_bytes[pair_at(rest)]) {
      const auto [first, last] = known.pieces.equal_range(rest.substr(0, kKeyBytes));
      for (auto piece = first; piece != last; ++piece) {
        const auto [form, offset] = piece->second;
        const std::string_view wanted = std::string_view(form->text).substr(offset);
        const auto length =
            static_cast<size_t>(std::ranges::mismatch(wanted, rest).in1 - wanted.begin());
        if (length <= longest || length < std::min(form->text.size(), kPieceBytes)) continue;
        longest = length;
        source = form;
      }
    }
    if (source != nullptr && !known.public_texts.contains(rest.substr(0, longest)))
      found(at, longest, source->name);
    at += std::max<size_t>(longest, 1);
  }
}

std::optional<std::string> value_of_secret(const std::string& name) {
  const Variables& values = known_secrets().values;
  if (const auto found = values.find(name); found != values.end()) return found->second;
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

// The name in the reference that begins at `at`; empty if it is none.
std::string name_in_reference(std::string_view text, size_t at) {
  const size_t begin = at + kReferenceStart.size();
  const size_t end = text.find_first_of("@ \n\"", begin);
  const bool is_closed = end != std::string_view::npos && text[end] == '@';
  return is_closed ? std::string(text.substr(begin, end - begin)) : "";
}

}  // namespace

void mask_secret(const std::string& name, const std::string& secret) {
  KnownSecrets& known = known_secrets();
  if (!is_distinctive(secret) || std::ranges::count(known.forms, secret, &SecretForm::text) > 0)
    return;
  for (const std::string& text : forms_of(secret)) {
    if (text.size() < kKeyBytes) continue;
    const SecretForm& form = known.forms.emplace_back(SecretForm{name, text});
    for (size_t at = 0; at + std::min(text.size(), kPieceBytes) <= text.size(); ++at) {
      const std::string_view key = std::string_view(form.text).substr(at, kKeyBytes);
      known.pieces.emplace(key, std::pair(&form, at));
      known.first_bytes.set(pair_at(key));
    }
  }
}

void remember_secret_file(const std::string& path, std::string_view content) {
  known_secrets().files.insert(path);
  const std::string name = path.substr(path.rfind('/') + 1);
  for (const std::string& line : split_words(content, "\r\n")) mask_secret(name, line);
  for (const auto& setting : secrets_in_settings(content)) mask_secret(name, setting.second);
}

bool is_declared_secret_file(const std::string& path) {
  return known_secrets().files.contains(path);
}

void remember_secrets(const Variables& variables) {
  for (const auto& [name, value] : variables) {
    for (const std::string& secret : secret_parts(name, value)) {
      known_secrets().values[name] = value;
      mask_secret(name, secret);
    }
  }
}

void remember_secret(const std::string& name, const std::string& value) {
  known_secrets().values[name] = value;
  mask_secret(name, value);
}

void treat_as_public(std::string_view text) {
  find_secrets(text, [&](size_t at, size_t length, const std::string& /*name*/) {
    known_secrets().public_texts.emplace(text.substr(at, length));
  });
}

std::set<std::string> names_of_secrets() {
  std::set<std::string> names;
  for (const SecretForm& form : known_secrets().forms) names.insert(form.name);
  return names;
}

std::string masked(std::string text) {
  find_secrets(text, [&](size_t at, size_t length, const std::string& /*name*/) {
    std::fill_n(text.begin() + static_cast<ptrdiff_t>(at), length, '*');
  });
  return text;
}

std::set<std::string> secrets_in(std::string_view text) {
  std::set<std::string> names;
  find_secrets(text, [&](size_t, size_t, const std::string& name) { names.insert(name); });
  return names;
}

std::string reference_to_secret(std::string_view name) {
  return std::string(kReferenceStart).append(name) + '@';
}

std::string concealed(std::string text) {
  // The longest first, because a URL may hold the password of another variable.
  std::multimap<size_t, const Variables::value_type*, std::greater<>> by_length;
  for (const auto& variable : known_secrets().values) {
    if (is_distinctive(variable.second)) by_length.emplace(variable.second.size(), &variable);
  }
  for (const auto& [length, variable] : by_length) {
    const std::string reference = reference_to_secret(variable->first);
    for (size_t at = 0; (at = text.find(variable->second, at)) != std::string::npos;
         at += reference.size())
      text.replace(at, length, reference);
  }
  return text;
}

std::string revealed(std::string text) {
  for (size_t at = 0; (at = text.find(kReferenceStart, at)) != std::string::npos;) {
    const std::string name = name_in_reference(text, at);
    const std::optional<std::string> value = name.empty() ? std::nullopt : value_of_secret(name);
    if (value) text.replace(at, reference_to_secret(name).size(), *value);
    at += value ? value->size() : 1;
  }
  return text;
}

std::set<std::string> referenced_secrets(std::string_view text) {
  std::set<std::string> names;
  for (size_t at = 0; (at = text.find(kReferenceStart, at)) != std::string_view::npos; ++at) {
    const std::string name = name_in_reference(text, at);
    if (!name.empty()) names.insert(name);
  }
  return names;
}

std::set<std::string> missing_secrets(std::string_view text) {
  std::set<std::string> names = referenced_secrets(text);
  std::erase_if(names, [](const std::string& name) { return value_of_secret(name).has_value(); });
  return names;
}

}  // namespace seedbed
