// The real secrets that this process knows, and two ways to keep them out of what it writes.
//
//   remember_secrets(variables_of_process());
//   masked("token ghp_x81Kq0")      // "token **********"
//   concealed("--key ghp_x81Kq0")   // "--key @secret:API_KEY@"; revealed() undoes it
//
// secret_rules.h says what a secret is. No run depends on the masks.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "sim/child/variables.h"

namespace seedbed {

// Remembers the secrets among `variables`.
void remember_secrets(const Variables& variables);
// Remembers a whole value as a secret, whatever the rules say of it.
void remember_secret(const std::string& name, const std::string& value);
// Masks a secret that is no variable's value.
void mask_secret(const std::string& name, const std::string& secret);
// The file at the canonical `path` is declared as a secret. Masks its `content`.
void remember_secret_file(const std::string& path, std::string_view content);
bool is_declared_secret_file(const std::string& path);
// The user has written `text` into a scenario, so what it shares with a secret is not masked.
void treat_as_public(std::string_view text);

// The names of the variables whose secrets are masked.
std::set<std::string> names_of_secrets();

// `text` with an asterisk for each byte of a distinctive secret, or of 16 bytes of one. It also
// finds them in base64, and escaped for URLs, JSON or XML. The length stays, so `text` may be a
// serialized message.
std::string masked(std::string text);
// The names of the variables whose secrets masked() would find.
std::set<std::string> secrets_in(std::string_view text);

// A reference stands for a variable's value in a scenario, until a program starts.
std::string reference_to_secret(std::string_view name);
// Replaces the distinctive values of secret variables by references.
std::string concealed(std::string text);
// Replaces the references to the variables that this process has or remembers.
std::string revealed(std::string text);
// The names in all references.
std::set<std::string> referenced_secrets(std::string_view text);
// The names in the references that revealed() would leave.
std::set<std::string> missing_secrets(std::string_view text);

}  // namespace seedbed
