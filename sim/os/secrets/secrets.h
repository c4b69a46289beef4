// The private values that this process knows, and the ways to keep them out of a text.
//
//   remember_secrets(variables_of_process());
//   masked("token ghp_x81Kq0")      // "token **********"
//   disguised("token ghp_x81Kq0")   // "token wnu_m47Zj3"
//   concealed("--key ghp_x81Kq0")   // "--key @secret:API_KEY@"; resolved() undoes it
//
// A source only says where its values come from, with remember_secret() or add_public_text().
// gate.h applies these functions to what Seedbed writes. No run depends on the masks.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "sim/os/variables_type.h"

namespace seedbed {

// --- Origins ---

// Remembers the variables in which secret_rules.h finds a secret.
void remember_secrets(const Variables& variables);
// Remembers a whole value as private, whatever the rules say of it.
void remember_secret(const std::string& name, const std::string& value);
// Does the same, and adds the value to `named`. Returns its name there, which is NAME__2 or the
// like if `named` has another value for `name`.
std::string remember_among(Variables& named, const std::string& name, const std::string& value);
// Does the same for a secret. Returns `name`, or a similar name if that variable has
// another value.
std::string remember_under_free_name(const std::string& name, const std::string& secret);
// Masks a secret that is no variable's value.
void mask_secret(const std::string& name, const std::string& secret);
// The file at the canonical `path` is declared as a secret. Masks its `content`.
void remember_secret_file(const std::string& path, std::string_view content);
bool is_declared_secret_file(const std::string& path);

// The user has written `text`, or Seedbed has stored it. No part of it is masked or concealed.
void add_public_text(std::string_view text);
bool is_in_public_text(std::string_view part);
// The value of this remembered variable is public after all.
void make_public(const std::string& name);

// The remembered variables whose whole value is a secret that is not distinctive.
Variables short_secret_variables();

// True if anything would be masked or concealed.
bool knows_secrets();

// --- Texts that are only read ---

// `text` with an asterisk for each byte of a distinctive secret, or of 16 bytes of one. It also
// finds them in base64, and escaped for URLs, JSON or XML. The length stays, so `text` may be a
// serialized message. Any other secret is masked as a whole word, unless Seedbed uses that word.
std::string masked(std::string text);
// The same for one text that may quote a program, and has none of a format's own words. It also
// masks the words that Seedbed uses, unless `text` is only a name or a path.
std::string masked_quote(std::string text);
// The same with made-up letters and digits. Equal secrets stay equal and different ones different,
// so a checker comes to the same result.
std::string disguised(std::string text);
std::string disguised_quote(std::string text);
// The names of the variables whose distinctive secrets masked() would find.
std::set<std::string> secrets_in(std::string_view text);
// The same for the short secrets that are whole words of `text`.
std::set<std::string> short_secrets_in(std::string_view text);

// --- Texts that are run again ---
//
// "@secret:NAME@" stands for a variable's value. Scenarios quote and escape blanks, quotes,
// backslashes and braces in several ways, so these separators may stay in the text instead:
// "@secret:NAME:2/3@" stands for the second of the three words between them.

std::string reference_to_secret(std::string_view name);
// `value` with a reference in place of each of its words.
std::string references_to_words(std::string_view name, std::string_view value);
// Replaces private values by references: distinctive ones wherever they occur, and the others in
// the words that resolved() has made of them.
std::string concealed(std::string_view text);
// Replaces references for Seedbed's own use, so that concealed() restores them. It leaves those to
// unknown variables, and those to a whole value with separators.
std::string resolved(std::string_view text);
// resolved() for text into which a shell or a tool has pasted values without quoting them. A secret
// with separators becomes a reference, so that it reaches the program as it is.
std::string with_secrets_kept_whole(std::string text);
// Replaces all references to known variables, for a program that is about to start.
std::string revealed(std::string text);
// Replaces those references by made-up values, which are the ones of disguised().
std::string with_made_up_values(std::string_view text);
// The names in all references.
std::set<std::string> referenced_secrets(std::string_view text);
// The names in the references that revealed() would leave.
std::set<std::string> missing_secrets(std::string_view text);

}  // namespace seedbed
