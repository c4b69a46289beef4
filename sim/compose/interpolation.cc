#include "sim/compose/interpolation.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <span>

#include "sim/child/secrets/secrets.h"
#include "sim/compose/command_words.h"
#include "sim/core/check.h"

namespace seedbed::compose_file {
namespace {

class Interpolator {
 public:
  Interpolator(std::string_view text, const Place& place, VariableScope scope, Reading& reading)
      : rest_(text), place_(place), scope_(scope), reading_(reading) {}

  bool hides_private_values = false;
  Variables used_private_values;

  // Reads to the end or, below depth 0, to the brace that closes a variable. Unless `is_used`, it
  // checks only the syntax.
  std::string read_text(size_t depth, bool is_used) {
    if (depth > Budget::kMaxDepth)
      place_.refuse(fmt::format("variables are nested more than {} deep", Budget::kMaxDepth));
    std::string text;
    size_t open_braces = 0;
    while (!rest_.empty()) {
      const char c = rest_.front();
      rest_.remove_prefix(1);
      if (c == '}' && depth > 0 && open_braces == 0) return text;
      if (c == '{') ++open_braces;
      if (c == '}' && open_braces > 0) --open_braces;
      if (c != '$' || skip('$')) {
        text += c;
      } else if (skip('{')) {
        text += read_braced_variable(depth, is_used);
      } else if (const std::string name = read_name(); name.empty()) {
        text += c;
      } else if (is_used) {
        text += value_of(name);
      }
    }
    if (depth > 0) refuse_syntax();
    return text;
  }

 private:
  bool skip(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string read_name() {
    std::string name;
    for (const char c : rest_) {
      const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
      if (!is_letter && (name.empty() || c < '0' || c > '9')) break;
      name += c;
    }
    rest_.remove_prefix(name.size());
    return name;
  }

  std::string read_braced_variable(size_t depth, bool is_used) {
    const std::string name = read_name();
    if (name.empty()) refuse_syntax();
    if (skip('}')) return is_used ? value_of(name) : "";
    const bool needs_text = skip(':');
    const std::string* const value = scope_.find(name);
    const bool is_set = value != nullptr && !(needs_text && value->empty());
    if (skip('+')) {
      const std::string other = read_text(depth + 1, is_used && is_set);
      return is_set ? other : "";
    }
    const bool is_required = skip('?');
    if (!is_required && !skip('-')) refuse_syntax();
    const std::string argument = read_text(depth + 1, is_used && !is_set);
    if (!is_used) return "";
    if (!is_set && is_required) {
      place_.refuse(fmt::format("the variable {} needs a value{}{}", name,
                                argument.empty() ? "" : ": ", argument));
    }
    return is_set ? value_of(name) : argument;
  }

  std::string value_of(const std::string& name) {
    if (const std::string* const value = scope_.find(name)) {
      reading_.budget.spend_bytes(value->size(), place_);
      if (hides_private_values) return reading_.use(name, *value);
      reading_.secrets.note_use(name);
      if (reading_.private_values.note_use(name, *value)) used_private_values[name] = *value;
      return *value;
    }
    if (reading_.unset_variables.insert(name).second) {
      reading_.warnings.push_back(
          {fmt::format("{}: the variable {} is not set, so it is empty", place_.text(), name)});
    }
    return "";
  }

  [[noreturn]] void refuse_syntax() const {
    place_.refuse("malformed variable: write ${NAME} or ${NAME:-default}, or $$ for a dollar sign");
  }

  std::string_view rest_;
  const Place& place_;
  VariableScope scope_;
  Reading& reading_;
};

// The texts that reach programs as they are, by their paths in a document.
constexpr const char* kTextsOfPrograms[] = {"/services/*/environment/*",
                                            "/services/*/build/args/*",
                                            "/services/*/healthcheck/test",
                                            "/services/*/healthcheck/test/*",
                                            "/services/*/command/[1-9]*",
                                            "/services/*/entrypoint/[1-9]*",
                                            "/services/*/x-seedbed/env/*",
                                            "/x-seedbed/*/*/env/*",
                                            "/x-seedbed/tests/env/*",
                                            "/configs/*/content",
                                            "/secrets/*/content"};
// Seedbed splits these into words, and looks for the first.
constexpr const char* kLinesOfPrograms[] = {
    "/services/*/command",         "/services/*/command/0",
    "/services/*/entrypoint",      "/services/*/x-seedbed/command",
    "/services/*/x-seedbed/ready", "/services/*/x-seedbed/setup/*",
    "/x-seedbed/clients/*",        "/x-seedbed/checkers/*",
    "/x-seedbed/*/*/command",      "/x-seedbed/tests",
    "/x-seedbed/tests/command",    "/x-seedbed/setup/*"};

bool is_among_paths(const std::string& path, std::span<const char* const> patterns) {
  return std::ranges::any_of(patterns, [&](const char* pattern) {
    return fnmatch(pattern, path.c_str(), FNM_PATHNAME) == 0;
  });
}

// True if the line with references starts the same program with the same words as `plain`.
bool keeps_its_words(const std::string& line, const Tree& plain) try {
  Warnings ignored;
  Words words = words_in(Tree(line, plain.place), ignored);
  for (std::string& word : words) {
    if (&word != words.data() || word.starts_with('-')) word = revealed(word);
  }
  return words == words_in(plain, ignored);
} catch (const ConfigError&) {
  return false;
}

void interpolate_scalar(Tree& scalar, const std::string& path, VariableScope scope,
                        Reading& reading) {
  const std::string written = scalar.text();
  Interpolator plain(written, scalar.place, scope, reading);
  scalar.set_text(plain.read_text(0, /*is_used=*/true));
  scalar.is_plain = false;
  if (plain.used_private_values.empty()) return;
  const bool names_variable = scalar.key.empty() &&
                              path.find("/environment/") != std::string::npos &&
                              written.find('$') < written.find('=');
  const bool is_text = is_among_paths(path, kTextsOfPrograms) && !names_variable;
  if (is_text || is_among_paths(path, kLinesOfPrograms)) {
    Interpolator hiding(written, scalar.place, scope, reading);
    hiding.hides_private_values = true;
    std::string text = hiding.read_text(0, /*is_used=*/true);
    if (is_text || keeps_its_words(text, scalar)) return scalar.set_text(std::move(text));
  }
  // Other extensions only hold fragments, which aliases repeat elsewhere.
  if (!path.starts_with("/x-") || path.starts_with("/x-seedbed/"))
    reading.private_values.exposed.merge(plain.used_private_values);
}

void interpolate_below(Tree& tree, const std::string& path, VariableScope scope, Reading& reading) {
  if (tree.is_scalar() && tree.text().find('$') != std::string::npos)
    interpolate_scalar(tree, path, scope, reading);
  constexpr size_t kMaxKeyBytes = 32;  // no pattern has a longer one
  for (size_t i = 0; i < tree.children().size(); ++i) {
    Tree& child = tree.children()[i];
    interpolate_below(
        child,
        path + "/" + (tree.is_list() ? std::to_string(i) : child.key.substr(0, kMaxKeyBytes)),
        scope, reading);
  }
}

}  // namespace

std::string Reading::take(const std::string& name, const std::string& value,
                          bool has_private_origin) {
  std::string taken = secrets.take(name, value);
  if (has_private_origin && taken == value) private_values.add(name, value);
  return taken;
}

std::string Reading::use(const std::string& name, const std::string& value) {
  secrets.note_use(name);
  return private_values.hide(name, value);
}

const std::string* VariableScope::find(const std::string& name) const {
  for (const Variables* variables : {first, second, third}) {
    if (variables == nullptr) continue;
    if (const auto found = variables->find(name); found != variables->end()) return &found->second;
  }
  return nullptr;
}

std::string interpolate(std::string_view text, const Place& place, VariableScope scope,
                        Reading& reading) {
  return Interpolator(text, place, scope, reading).read_text(0, /*is_used=*/true);
}

void interpolate(Tree& tree, VariableScope scope, Reading& reading) {
  interpolate_below(tree, "", scope, reading);
}

}  // namespace seedbed::compose_file
