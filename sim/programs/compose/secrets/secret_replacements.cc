#include "sim/programs/compose/secrets/secret_replacements.h"

#include <algorithm>

#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/secrets/short_secrets.h"

namespace seedbed::compose_file {

std::string SecretReplacements::take(const std::string& name, std::string value) {
  if (!is_second_reading_) {
    found_.emplace(name, value);
    return value;
  }
  std::string result = replaced(name, value);
  const bool is_reference = result == reference_to_secret(name);
  if (result != value && !is_reference && used_.contains(name)) made_up_[name] = result;
  return result;
}

std::vector<std::string> SecretReplacements::secrets_of(const std::string& name,
                                                        const std::string& value) const {
  if (!added_.contains(name))
    return public_.contains(name) ? std::vector<std::string>() : secret_parts(name, value);
  return value.empty() ? std::vector<std::string>() : std::vector{value};
}

bool SecretReplacements::choose(const Choices& choices) {
  is_second_reading_ = true;
  added_.insert(choices.added.begin(), choices.added.end());
  public_.insert(choices.declared_public.begin(), choices.declared_public.end());
  for (const auto& [name, value] : found_) {
    if (!choices.keeps_all && std::ranges::count(choices.kept, name) == 0) continue;
    for (const std::string& secret : secrets_of(name, value))
      kept_secrets_.insert({secret, percent_decoded(secret)});
  }
  for (const auto& [name, value] : found_) {
    for (const std::string& secret : secrets_of(name, value)) {
      // What the Compose file itself has is no secret, and must go on matching.
      if (has_word(compose_texts_, secret)) {
        kept_secrets_.erase(secret);
        continue;
      }
      if (added_.contains(name)) remember_secret(name, value);
      remember_secrets({{name, value}});
      // A URL has its password in another form.
      const std::string plain = secret == value ? secret : percent_decoded(secret);
      if (kept_secrets_.contains(secret) || kept_secrets_.contains(plain)) continue;
      const std::string& substitute =
          substitutes_.try_emplace(plain, made_up_like(plain, name)).first->second;
      substitutes_.try_emplace(secret == plain ? percent_encoded(plain) : secret,
                               percent_encoded(substitute));
    }
  }
  return std::ranges::any_of(found_, [&](const auto& variable) {
    const auto& [name, value] = variable;
    return used_.contains(name) && replaced(name, value) != value;
  });
}

// A secret that could as well be an ordinary word is replaced only where the rules find it.
std::string SecretReplacements::replaced(const std::string& name, const std::string& value) const {
  const std::vector<std::string> own = secrets_of(name, value);
  const auto is_here = [&](const std::string& secret) {
    return std::ranges::count(own, secret) > 0 ||
           (is_distinctive(secret) && value.find(secret) != std::string::npos);
  };
  if (std::ranges::any_of(kept_secrets_, is_here) || std::ranges::any_of(own, [&](const auto& one) {
        return kept_secrets_.contains(percent_decoded(one));
      })) {
    remember_secret(name, value);
    return reference_to_secret(name);
  }
  std::vector<std::string> secrets;
  for (const auto& [secret, substitute] : substitutes_) {
    if (is_here(secret)) secrets.push_back(secret);
  }
  std::ranges::stable_sort(secrets, std::greater<>(), &std::string::size);
  std::string text = value;
  for (const std::string& secret : secrets) {
    const std::string& substitute = substitutes_.at(secret);
    if (text == secret) return substitute;
    for (size_t at = text.size();
         at > 0 && (at = text.rfind(secret, at - 1)) != std::string::npos;) {
      // In a URL, the user or the host may have the same name as a plain password.
      const bool is_password = at > 0 && (text[at - 1] == ':' || text[at - 1] == '=');
      if (is_distinctive(secret) || is_password) text.replace(at, secret.size(), substitute);
    }
  }
  return text;
}

void SecretReplacements::add_stored(Variables& variables) {
  for (const auto& [name, value] : stored_) {
    if (variables.try_emplace(name, value).second) taken_from_stored_.insert(name);
  }
}

Variables SecretReplacements::made_up() const {
  Variables all = made_up_;
  for (const std::string& name : taken_from_stored_) {
    if (used_.contains(name) && stored_.at(name) != reference_to_secret(name))
      all.try_emplace(name, stored_.at(name));
  }
  return all;
}

}  // namespace seedbed::compose_file
