// What counts as a secret, and the made-up values that replace secrets. The rules are stated in
// docs/reference/secrets.md.
//
//   secret_parts("DATABASE_URL", "postgres://shop:hunter2@db")   // {"hunter2"}
//   made_up_like("hunter2", "DATABASE_URL")                      // six letters and a digit
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace seedbed {

// The secrets in a variable, as they are written there: its whole value, the passwords within it,
// or none. The variable SEEDBED_SECRETS names further variables whose whole value is a secret.
std::vector<std::string> secret_parts(std::string_view name, std::string_view value);

// True for a name such as "sort_key", whose value is a secret only if it is distinctive too. That
// holds for options and in files of settings, where such names are common.
bool may_name_no_secret(std::string_view name);
// True if `value` is made of words, as "TestOAuth2TokenRefreshOn401" or "user_id" are, and only its
// shape or such a name speaks for a secret.
bool is_identifier(std::string_view name, std::string_view value);

// True also for an empty value. Such values are never secrets by their origin alone.
bool is_switch_or_small_number(std::string_view value);

// The secrets in lines such as `NAME=VALUE` and `"name": "value"`, after their names.
std::vector<std::pair<std::string, std::string>> secrets_in_settings(std::string_view text);

// False for a secret that is so short or so plain that it may as well be ordinary text.
bool is_distinctive(std::string_view secret);

// A text of the same length, with other letters and digits in the same places. It depends only on
// `name` and on that shape.
std::string made_up_like(std::string_view secret, std::string_view name);

// `name` has no folder.
bool is_env_file(std::string_view name);
// True for a file of variables such as .env, and for a private key. `head` is its beginning.
bool is_secret_file(std::string_view path, std::string_view head);

// Letters, digits and the characters of `kept` stay.
std::string percent_encoded(std::string_view text, std::string_view kept = "-._~");
std::string percent_decoded(std::string_view text);

}  // namespace seedbed
