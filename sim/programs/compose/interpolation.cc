#include "sim/programs/compose/interpolation.h"

#include <fmt/format.h>

#include "sim/core/check.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed::compose_file {
namespace {

class Interpolator {
 public:
  Interpolator(std::string_view text, const Place& place, VariableScope scope, Reading& reading)
      : rest_(text), place_(place), scope_(scope), reading_(reading) {}

  // What stands for a private value in the text. resolved() puts the real words back.
  enum class PrivateForm { kValue, kReference, kReferencesToWords };
  PrivateForm private_form = PrivateForm::kValue;
  bool has_placeholders = false;  // for which the braces of a private value must not be taken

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
      if (private_form == PrivateForm::kValue) {
        reading_.secrets.note_use(name);
        reading_.private_values.note_use(name, *value);
        return *value;
      }
      std::string text = reading_.use(name, *value);
      const bool stays_whole =
          private_form == PrivateForm::kReference ||
          (has_placeholders && value->find_first_of("{}") != std::string::npos);
      if (text == *value || stays_whole) return text;
      return references_to_words(*referenced_secrets(text).begin(), *value);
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

// Where a part of a document lies.
struct DocumentPart {
  int depth = 0;
  bool is_variable = false;
  bool is_of_scenario = false;  // below x-seedbed
};

// Seedbed may need any text, so it gets the real value, and the gate conceals that again. Only the
// value of a program's variable is never read, and keeps its reference until the program starts.
void interpolate_scalar(Tree& scalar, DocumentPart part, VariableScope scope, Reading& reading) {
  using enum Interpolator::PrivateForm;
  const std::string written = scalar.text();
  const bool names_variable = scalar.key.empty() && written.find('$') < written.find('=');
  const bool is_read = !part.is_variable || names_variable;
  Interpolator interpolator(written, scalar.place, scope, reading);
  interpolator.private_form = is_read ? kReferencesToWords : kReference;
  // A variable that is a whole request or command may have placeholders of its own.
  const bool is_one_variable = written.rfind('$') == 0 && written.find(' ') == std::string::npos;
  interpolator.has_placeholders = part.is_of_scenario && !is_one_variable;
  const std::string text = interpolator.read_text(0, /*is_used=*/true);
  scalar.set_text(is_read ? resolved(text) : text);
  scalar.is_plain = false;
}

void interpolate_below(Tree& tree, DocumentPart part, VariableScope scope, Reading& reading) {
  if (tree.is_scalar() && tree.text().find('$') != std::string::npos)
    interpolate_scalar(tree, part, scope, reading);
  // Higher up, these keys are the names of services.
  part.is_variable |= part.depth > 2 && (tree.key == "environment" || tree.key == "env");
  // Other extensions only hold fragments, which aliases repeat elsewhere.
  part.is_variable |= part.depth == 1 && tree.key.starts_with("x-") && tree.key != "x-seedbed";
  part.is_of_scenario |= tree.key == "x-seedbed";
  ++part.depth;
  for (Tree& child : tree.children()) interpolate_below(child, part, scope, reading);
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
  interpolate_below(tree, {}, scope, reading);
}

}  // namespace seedbed::compose_file
