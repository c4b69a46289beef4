#include "sim/compose/interpolation.h"

#include <fmt/format.h>

namespace seedbed::compose_file {
namespace {

class Interpolator {
 public:
  Interpolator(std::string_view text, const Place& place, VariableScope scope, Reading& reading)
      : rest_(text), place_(place), scope_(scope), reading_(reading) {}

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
      reading_.secrets.note_use(name);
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

}  // namespace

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
  if (tree.is_scalar() && tree.text().find('$') != std::string::npos) {
    tree.set_text(interpolate(tree.text(), tree.place, scope, reading));
    tree.is_plain = false;
  }
  for (Tree& child : tree.children()) interpolate(child, scope, reading);
}

}  // namespace seedbed::compose_file
