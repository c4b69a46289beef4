// Invariants:
// 1. Equal values stay equal, also where one of them is percent-encoded.
// 2. A made-up value has the length of the real one, so it is written in place.
// 3. The names of the secrets depend only on the files, because a replay reads those again.
#include "sim/programs/requests/files/credentials.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/check.h"
#include "sim/core/codes.h"
#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/requests/files/fields.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxRememberedSecrets = 1000;
constexpr size_t kMaxRememberedBytes = size_t{128} << 10;
constexpr size_t kLeastFoundBytes = 6;  // no distinctive secret is shorter

using TextTable = std::map<std::string, std::string, std::less<>>;

template <class Message>
std::vector<std::string*> texts_of_message(Message& message) {
  std::vector<std::string*> texts{message.mutable_body()};
  for (Header& header : *message.mutable_header()) texts.push_back(header.mutable_value());
  return texts;
}

std::vector<std::string*> sent_texts(Request& request) {
  std::vector<std::string*> texts = texts_of_message(request);
  texts.push_back(request.mutable_target());
  return texts;
}

std::vector<std::string*> received_texts(Request& request) {
  if (!request.has_recorded()) return {};
  return texts_of_message(*request.mutable_recorded());
}

// Calls `found(offset, entry)` for the longest key of `table` at each place of `text`.
template <class Function>
void find_keys(std::string_view text, const TextTable& table, const Function& found) {
  for (size_t at = 0; !table.empty() && at < text.size(); ++at) {
    for (std::string_view rest = text.substr(at); rest.size() >= kLeastFoundBytes;) {
      auto entry = table.upper_bound(rest);
      if (entry-- == table.begin()) break;
      const std::string& key = entry->first;
      rest = {rest.begin(), std::ranges::mismatch(rest, key).in1};
      if (rest.size() < key.size()) continue;
      found(at, *entry);
      at += key.size() - 1;
      break;
    }
  }
}

void replace_in_all(std::span<Request> requests, const TextTable& substitutes) {
  for (Request& request : requests) {
    for (const auto& texts : {sent_texts(request), received_texts(request)}) {
      for (std::string* const text : texts) {
        find_keys(*text, substitutes, [&](size_t at, const auto& entry) {
          CHECK(entry.second.size() == entry.first.size());
          entry.second.copy(text->data() + at, entry.second.size());
        });
      }
    }
  }
}

// The ways in which a request or a reply may write the value. Those of two values of one shape
// correspond to each other.
std::vector<std::string> spellings_of(const std::string& value) {
  std::string for_json;
  for (const char c : value) for_json += c == '/' ? "\\/" : std::string(1, c);
  return {value, percent_encoded(value), encoded_target(value), for_json};
}

std::string unescaped_value(std::string_view spelling) {
  std::string value;
  for (const char c : percent_decoded(spelling)) {
    if (c == '/' && value.ends_with('\\')) value.pop_back();
    value += c;
  }
  return value;
}

// `spelling` with the letters and digits of `made_up`, which is made of its unescaped value.
std::string respelled(std::string spelling, std::string_view made_up) {
  for (size_t at = 0; at < spelling.size() && !made_up.empty(); ++at, made_up.remove_prefix(1)) {
    if (spelling[at] == '%' && percent_decoded(spelling.substr(at, 3)).size() == 1) {
      at += 2;
    } else if (spelling.compare(at, 2, "\\/") == 0) {
      ++at;
    } else if (is_letter_or_digit(spelling[at]) && (at == 0 || spelling[at - 1] != '\\')) {
      spelling[at] = made_up[0];
    }
  }
  return spelling;
}

template <class Message>
NamedValues credentials_of_message(const Message& message, std::string_view target) {
  NamedValues found;
  for (auto [name, value] : credentials_in(message.header())) {
    if (contains(value, ':') && ascii_lower(name).ends_with("authorization"))
      value = after(value, ":").empty() ? before(value, ":") : after(value, ":");
    found.push_back({name, value});
  }
  for (const auto& [name, value] : cookies_in(message.header())) {
    if (is_distinctive(value) || is_name_of_credential(name)) found.push_back({"cookie", value});
  }
  std::vector<NamedValues> all{
      fields_of_target(target),
      fields_of_body(message.body(), message.header()),
      {{"token", message.body().starts_with("eyJ") ? without_blanks(message.body()) : ""}}};
  for (const Header& header : message.header()) {
    if (is_among(ascii_lower(header.name()), "location referer"))
      all.push_back(fields_of_target(header.value()));
  }
  std::map<std::string_view, bool> names_credential;  // a long list repeats its names
  for (const NamedValues& fields : all) {
    for (const auto& [name, value] : fields) {
      const auto [known, is_new] = names_credential.try_emplace(name);
      if (is_new) known->second = is_name_of_credential(name);
      const bool is_jwt = value.starts_with("eyJ") && contains(value, '.');
      const bool may_be_word = is_among(name, "access refresh session") && !is_distinctive(value);
      if (is_jwt || (!may_be_word && known->second)) found.push_back({name, value});
    }
  }
  std::erase_if(found, [](const NamedValue& one) {
    return is_switch_or_small_number(one.value) || contains(one.value, "{{") ||
           !referenced_secrets(one.value).empty();
  });
  return found;
}

// While the credentials are examined, Basic ones are written as "Basic user:password".
std::vector<Header*> decode_basic_credentials(std::span<Request> requests) {
  std::vector<Header*> decoded;
  for (Request& request : requests) {
    for (Header& header : *request.mutable_header()) {
      if (!header.value().starts_with("Basic ")) continue;
      const std::string plain = from_base64(std::string(after(header.value(), " ")));
      if (!contains(plain, ':') || basic_credentials(plain) != header.value()) continue;
      header.set_value("Basic " + plain);
      decoded.push_back(&header);
    }
  }
  return decoded;
}

// A secret that may as well be an ordinary word is replaced only where it is a whole credential.
void use_secrets_of_project(std::span<Request> requests, const Variables& made_up_secrets) {
  TextTable substitutes;
  TextTable plain;
  for (const auto& [name, made_up] : made_up_secrets) {
    const std::string real = revealed(reference_to_secret(name));
    if (real.size() != made_up.size() || real == made_up) continue;
    for (const std::string& spelling : spellings_of(real))
      (is_distinctive(real) ? substitutes : plain)[spelling] = respelled(spelling, made_up);
  }
  replace_in_all(requests, substitutes);
  if (plain.empty()) return;
  for (Request& request : requests) {
    const std::vector<std::string*> texts = sent_texts(request);
    for (const auto& [name, value] : credentials_of_message(request, request.target())) {
      const auto found = plain.find(value);
      for (size_t i = 0; found != plain.end() && i < texts.size(); ++i) {
        char* const begin = texts[i]->data();
        if (std::less_equal<const char*>()(begin, value.data()) &&
            std::less<const char*>()(value.data(), begin + texts[i]->size()))
          found->second.copy(begin + (value.data() - begin), value.size());
      }
    }
  }
}

class CredentialKeeper {
 public:
  CredentialKeeper(const SharedReading& reading, std::string place) : place_(std::move(place)) {
    for (const auto& [name, value] : reading.made_up_secrets) public_values_.insert(value);
    for (const auto& [value, name] : reading.private_values) {
      if (!is_switch_or_small_number(value) && !contains(value, "{{")) add({name, value}, true);
    }
  }

  void collect(const Request& request) {
    for (const NamedValue& one : credentials_of_message(request, request.target())) add(one, true);
    for (const NamedValue& one : credentials_of_message(request.recorded(), "")) add(one, false);
  }

  // Call it for each text in the order of the requests, after collect().
  void examine(const std::string& text, bool is_sent) {
    find_keys(text, names_, [&](size_t /*offset*/, const auto& entry) {
      const auto& [spelling, name] = entry;
      if (!seen_.insert(spelling).second) return;
      const std::string value = unescaped_value(spelling);
      const std::string made_up =
          is_sent ? "" : made_up_like(value, fmt::format("{} {}", name, made_up_.size()));
      const std::string& decided = made_up_.try_emplace(value, made_up).first->second;
      if (decided.empty()) {
        remember({name, spelling});
      } else {
        substitutes[spelling] = respelled(spelling, decided);
      }
    });
  }

  std::string remember(const NamedValue& secret) {
    const auto [entry, is_new] = remembered_.try_emplace(std::string(secret.value));
    if (!is_new) return entry->second;
    remembered_bytes_ += secret.value.size();
    if (remembered_.size() > kMaxRememberedSecrets || remembered_bytes_ > kMaxRememberedBytes) {
      throw ConfigError(fmt::format(
          "{}: the requests have more than {} different credentials, or more than 128 KiB of them",
          place_, kMaxRememberedSecrets));
    }
    std::string name = "REQUESTS_" + ascii_upper(secret.name.substr(0, 40));
    std::ranges::replace_if(
        name, [](char c) { return !is_letter_or_digit(c); }, '_');
    return entry->second = remember_among(named_, name, entry->first);
  }

  TextTable substitutes;

 private:
  void add(const NamedValue& secret, bool is_sent) {
    const std::string value(secret.value);
    if (public_values_.contains(value) || names_.contains(value)) return;
    if (is_distinctive(value)) {
      names_.emplace(value, secret.name);
      for (const std::string& spelling : spellings_of(unescaped_value(value))) {
        if (is_distinctive(spelling)) names_.emplace(spelling, secret.name);
      }
    } else if (is_sent && !remembered_.contains(value)) {
      // The gate finds a plain value only in the words that resolved() has made of it.
      const std::string name = remember(secret);
      if (!is_in_public_text(value) && value != ascii_lower(secret.name))
        resolved(reference_to_secret(name));
    }
  }

  std::string place_;
  std::set<std::string> public_values_;
  TextTable names_;  // by the spellings of distinctive credentials
  std::set<std::string> seen_;
  TextTable made_up_;     // by value; empty if it stays real
  TextTable remembered_;  // the names of the secrets, by spelling
  size_t remembered_bytes_ = 0;
  Variables named_;
};

}  // namespace

void give_secrets_of_project(Request& request, const SharedReading& reading) {
  const std::vector<Header*> basic = decode_basic_credentials({&request, 1});
  use_secrets_of_project({&request, 1}, reading.made_up_secrets);
  for (Header* const header : basic)
    header->set_value("Basic " + to_base64(after(header->value(), " ")));
}

void protect_credentials(std::span<Request> requests, const SharedReading& reading,
                         const std::string& place) {
  const std::vector<Header*> basic = decode_basic_credentials(requests);
  use_secrets_of_project(requests, reading.made_up_secrets);
  CredentialKeeper keeper(reading, place);
  for (const Request& request : requests) keeper.collect(request);
  for (Request& request : requests) {
    for (const std::string* const text : sent_texts(request)) keeper.examine(*text, true);
    for (const std::string* const text : received_texts(request)) keeper.examine(*text, false);
  }
  replace_in_all(requests, keeper.substitutes);
  for (Header* const header : basic) {
    const std::string plain(after(header->value(), " "));
    const bool is_made_up = std::ranges::any_of(
        reading.made_up_secrets, [&](const auto& one) { return one.second == after(plain, ":"); });
    header->set_value("Basic " + to_base64(plain));
    if (!is_made_up) keeper.remember({"basic", after(header->value(), " ")});
  }
}

}  // namespace seedbed::examples::files
