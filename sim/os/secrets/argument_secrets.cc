#include "sim/os/secrets/argument_secrets.h"

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/secrets/short_secrets.h"

namespace seedbed {
namespace {

// The last option or variable in the text `before` a secret, such as "--db-password"; or "".
std::string option_at_end_of(std::string_view before) {
  const std::vector<std::string> words = split_words(before, " \t=:;&?,'\"");
  const auto is_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  return !words.empty() && std::ranges::all_of(words.back(), is_name) ? words.back() : "";
}

std::string variable_for(const std::string& option) {
  std::string name = "ARG";
  for (const std::string& word : split_words(ascii_upper(option), "_-.")) name += "_" + word;
  return name == "ARG" ? "ARG_SECRET" : name;
}

// Such an option has a secret's name and no value, as `--no-password` and `--password-stdin`.
bool is_switch(std::string_view option) {
  return option.starts_with("--no-") || option.starts_with("--ask-") ||
         option.ends_with("-stdin") || option.ends_with("-prompt");
}

// `previous` is the argument before `word`.
std::vector<std::string> secrets_of_argument(const std::string& previous, const std::string& word) {
  if (previous.starts_with("--") && previous.find('=') == std::string::npos &&
      !is_switch(previous) && !word.starts_with('-'))
    return secret_parts(previous, word);
  const size_t equals = word.find('=');
  if (word.starts_with('-') && equals < word.find(' '))
    return secret_parts(word.substr(0, equals), word.substr(equals + 1));
  return secret_parts("", word);
}

// Every test runner has the verb `test`, which is also a common password in tests.
bool is_public_argument(const std::string& secret) {
  std::error_code ignored;
  return secret == "test" || std::filesystem::exists(secret, ignored);
}

}  // namespace

std::vector<std::string> note_secret_arguments(const std::vector<std::string>& arguments) {
  std::vector<std::string> names;
  std::string previous;
  for (const std::string& word : arguments) {
    for (const auto& [name, value] : short_secret_variables()) {
      if (has_word(word, value) && !is_public_argument(value)) resolved(reference_to_secret(name));
    }
    const std::string stored = concealed(word);
    for (const std::string& part : secrets_of_argument(previous, stored)) {
      const std::string secret(without_blanks(part, "'\""));
      const std::string option =
          option_at_end_of(previous + " " + stored.substr(0, stored.rfind(part)));
      if (secret.empty() || secret.starts_with('$') || !referenced_secrets(secret).empty() ||
          (stored.find("://") == std::string::npos && is_identifier(option, secret)) ||
          (!is_distinctive(secret) && (may_name_no_secret(option) || is_public_argument(secret))))
        continue;
      names.push_back(remember_under_free_name(variable_for(option), secret));
    }
    previous = word;
  }
  return names;
}

}  // namespace seedbed
